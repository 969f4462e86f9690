using Cluster.Api.Cli.Import;
using Cluster.Api.Cli.Import.Translation;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing;
using YamlDotNet.RepresentationModel;
using static Cluster.Api.Cli.Tests.Imported;

namespace Cluster.Api.Cli.Tests;

/// <summary>Files that the real pcs and cibadmin wrote; <c>Fixtures/record.sh</c> makes them.</summary>
public sealed class ImportSampleTests
{
    [Fact]
    public void A_recorded_cib_keeps_its_meaning() => AssertCib(Fixture("cib.xml"));

    [Fact]
    public void Recorded_pcs_commands_give_the_same_devices() => AssertCommands(Fixture("stonith.txt"));

    [Tier(Tier.Full)]
    [Fact]
    public async Task What_the_installed_pcs_and_cibadmin_write_is_imported_and_the_agents_accept_it()
    {
        string[] programs = ["pcs", "cibadmin", "fence_ipmilan"];
        Assert.SkipUnless(Programs.Installed(programs), Programs.Missing(programs));
        using TemporaryFolder folder = new();
        ProcessResult recorded = await ProcessRunner.RunAsync(
            "sh", [Path.Combine(Fixtures, "record.sh"), folder.Path], TimeSpan.FromMinutes(5));
        Assert.True(recorded.ExitCode == 0, recorded.Error);

        string cib = await File.ReadAllTextAsync(folder["cib.xml"]);
        string commands = await File.ReadAllTextAsync(folder["stonith.txt"]);
        AssertCib(cib);
        AssertCommands(commands);
        await AssertAcceptedAsync(new Imported(Fixture("corosync.conf"), cib, commands));
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task The_agents_accept_every_form_of_device()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan"), Programs.Missing("fence_ipmilan"));
        await AssertAcceptedAsync(new Imported(Fixture("corosync.conf"), dlm: Fixture("dlm.conf")));
        await AssertAcceptedAsync(new Imported(Corosync(), pcs: Script("sbd fence_sbd"), sbd: Fixture("sbd")));
        await AssertAcceptedAsync(Pcs("pcs property set stonith-watchdog-timeout=60"));
        await AssertAcceptedAsync(Pcs(
            "a fence_virsh ip=127.0.3.1 username=root password=x pcmk_host_map=n1:web pcmk_host_check=dynamic-list",
            "b fence_mpath devices=/dev/none pcmk_host_argument=key 'pcmk_host_map=n1:1;n2:2'",
            "c fence_ipmilan port_as_ip=1 username=u password=x 'pcmk_host_map=n1:127.0.1.1;n2:127.0.1.2'",
            "d fence_ilo4 ip=127.0.1.3 login=u passwd=x hexadecimal_kg=0a0b cipher=17 pcmk_host_list=n3",
            "e fence_apc_snmp ip=127.0.2.1 port=3 pcmk_host_list=n1",
            "f fence_kdump"));
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task The_agents_that_are_taken_for_one_machine_are_refused_for_two()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan"), Programs.Missing("fence_ipmilan"));
        using TemporaryFolder folder = new();
        FenceAgentRegistry registry = FencePlugIns.With("prod", "n1", others: []);
        foreach (string agent in ExecTranslation.BmcAgents.Where(name => Programs.Installed(name)))
        {
            var device = new FenceDevice("bmc", $"exec:{agent}", ["n1", "n2"], new Dictionary<string, string>());
            FenceDeviceFindings findings =
                await registry.CheckAsync(device, new SecretSource(folder.Path), CancellationToken.None);
            Assert.Contains(findings.Errors, error => error.Contains("one machine", StringComparison.Ordinal));
        }
    }

    private static void AssertCib(string cib)
    {
        var imported = new Imported(Fixture("corosync.conf"), cib);

        Assert.Equal(
            "name=n1 id=1 addresses=127.1.0.1,127.0.0.1 votes=2,name=n2 id=2 addresses=127.1.0.2,127.0.0.2 labels=rack=7,"
                + "name=n3 id=3 addresses=127.1.0.3,127.0.0.3",
            Flat(imported.Description["nodes"]));
        Assert.Equal(
            "lastManStanding=true lastManStandingWindow=20s noQuorum=freeze waitForAll=true", imported.Settings("quorum"));
        Assert.Equal("attemptDeadline=120s", imported.Settings("fencing"));
        Assert.Equal("n1 1=bmc-n1 2=pdu-a,pdu-b; n2 1=bmc-n2 3=disks-n2; n3 1=pdu-a 2=host", imported.Topology);
        Assert.Equal("n1=1 n3=3,4", imported.Device("pdu-a", "plugs"));
        AssertDevices(imported);
        imported.AssertNote(NoteKind.NotCarriedOver, "primitive web", "part of Pacemaker");
        imported.AssertNote(NoteKind.NotCarriedOver, "constraint location-bmc-n1");
        imported.AssertNote(NoteKind.NotCarriedOver, "pdu-b for fencing n2");
        imported.AssertNote(NoteKind.NotCarriedOver, "totem.crypto_cipher");
    }

    private static void AssertCommands(string commands)
    {
        // Newer releases of pcs print the levels, and one of them needs the attribute.
        bool hasLevels = commands.Contains("level add", StringComparison.Ordinal);
        var imported = new Imported(
            Fixture("corosync.conf"), pcs: $"{commands}\npcs node attribute n2 rack=7\npcs node attribute n3 a=b");

        AssertDevices(imported);
        Assert.Equal(!hasLevels, imported.Result.Notes.All.Any(note => note.Subject == "fencing levels"));
    }

    private static void AssertDevices(Imported imported)
    {
        Assert.Equal(
            "name=bmc-n1 agent=ipmi targets=n1 parameters=address=127.0.1.1 password=file:secrets/bmc-n1 "
                + "privilege=administrator user=fencer delay=5s probeEvery=120s",
            Flat(imported.Devices.First()));
        Assert.Equal("exec:fence_ipmilan", imported.Device("bmc-n2", "agent"));
        Assert.Equal("90s", imported.Device("bmc-n2", "offTimeout"));
        Assert.Equal(("n3=web 3", "true"), (imported.Device("host", "plugs"), imported.Device("host", "disabled")));

        // The first four digits of the MD5 of "prod", and the node's place in the nodelist, as in fence_scsi.
        Assert.Equal("devices=/dev/disk/by-id/none key=d6e40001", imported.Device("disks-n2", "parameters"));
        Assert.Equal("it's \"a\" <secret> $1", imported.Result.Secrets["bmc-n1"]);
        Assert.Equal("old-secret", imported.Result.Secrets["bmc-n2"]);
        string visible = imported.Report + ImportYaml.Fencing(imported.Result) + ImportYaml.Description(imported.Result);
        Assert.All(imported.Result.Secrets.Values, secret => Assert.DoesNotContain(secret, visible, StringComparison.Ordinal));
    }

    // Asks each agent for its metadata, as 'device apply' does. No device is reached.
    private static async Task AssertAcceptedAsync(Imported imported)
    {
        using TemporaryFolder folder = new();
        ImportFiles.Write(folder["out"], imported.Result);
        FenceAgentRegistry registry = FencePlugIns.With("prod", "n1", others: []);
        Assert.NotEmpty(imported.Devices);
        Assert.DoesNotContain("is left out", imported.Report, StringComparison.Ordinal);
        foreach (YamlNode entry in imported.Devices)
        {
            Dictionary<string, string> Map(string key) => (Child(entry, key) as YamlMappingNode ?? new YamlMappingNode()).Children
                .ToDictionary(pair => Flat(pair.Key), pair => Flat(pair.Value));
            string[] targets = Flat(Child(entry, "targets")).Split(',', StringSplitOptions.RemoveEmptyEntries);
            var device = new FenceDevice(Flat(entry["name"]), Flat(entry["agent"]), targets, Map("parameters"))
            {
                TargetsListedByDevice = Child(entry, "listFromDevice") is not null,
                Plugs = Map("plugs").ToDictionary(pair => pair.Key, IReadOnlyList<string> (pair) => pair.Value.Split(',')),
            };
            var secrets = new SecretSource(folder["out"]);
            Assert.Empty((await registry.CheckAsync(device, secrets, CancellationToken.None)).Errors);
        }
    }
}
