using Cluster.Fencing.Exec.External;

namespace Cluster.Fencing.Exec.Tests.External;

/// <summary>Which machine the real plug-ins of cluster-glue switch. Their tools are stand-ins that record it.</summary>
[Tier(Tier.Default)]
public sealed class PluginHostNameTests : IDisposable
{
    private const string Installed = "/usr/lib/stonith/plugins/external";

    // As much of VMware's Perl toolkit as vcenter calls. Its inventory is the variable VMS.
    private const string Toolkit = """
        package Opts; sub parse {} sub validate {}
        package Util; sub connect {} sub disconnect {}
        package Vim;
        sub find_entity_views { [map { bless { name => $_ }, 'Vm' } split /,/, $ENV{VMS}] }
        sub find_entity_view { my %asked = @_; (grep { $_->{name} =~ $asked{filter}{name} } @{find_entity_views()})[0] }
        sub get_view { bless {}, 'Vm' }
        package Vm;
        sub name { 'esx' } sub get_property { $_[0] } sub val { 'poweredOn' }
        sub PowerOffVM { system 'record', $_[0]{name} }
        1;
        """;

    private static readonly TimeSpan s_plenty = TimeSpan.FromSeconds(60);

    private readonly TemporaryFolder _folder = new();

    private string[] Switched => File.Exists(_folder["switched"]) ? File.ReadAllLines(_folder["switched"]) : [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("vcenter", "HOSTLIST=N1=web one;n10|VMS=n10,Web One", "Web One")]
    [InlineData("vcenter", "HOSTLIST=n1;n2;n20|VMS=n20,n2,n1", "n1")]
    [InlineData("rackpdu", "hostlist=n1 n10|outlets=n10=7\n# n1 moved\nxn1=5\nn1 = 3\n", "3")]
    [InlineData("rackpdu", "hostlist=n1.a|hostMap=n1:n1.a|outlets=n1-a=7\nn1.a=3\n", "3")]
    [InlineData("vcenter", "HOSTLIST=n1|VMS=n2.example,n1.example", "n1.example")]
    [InlineData("rackpdu", "hostlist=n1 n10|outlets=n10.example=7\nn1.example=3\n", "3")]
    [InlineData("rackpdu", "hostlist=a b|hostMap=n1:a,b|outlets=a=1\nb=2\n", "1,2")]
    [InlineData("libvirt", "hostlist=n10:ten,N1:one|hypervisor_uri=test:///default", "one")]
    [InlineData("libvirt", "hostlist=N1:other,n1:one|hypervisor_uri=test:///default", "one")]
    [InlineData("vmware", "host_map=n10=/ten.vmx;n1=/one.vmx", "/one.vmx")]
    [InlineData("ipmi", "hostname=n1 N1.example|ipaddr=127.0.0.1|userid=u|passwd=file:secret", "off")]
    public async Task Only_the_target_is_switched(string plugin, string parameters, string machines)
    {
        await using var agent = Create(Device(plugin, parameters));

        var off = await RunAsync(agent, FenceAction.Off);

        Assert.True(off.Failure == FenceFailure.NeedsHuman, off.Detail);
        Assert.Equal(machines.Split(','), Switched);
    }

    [Theory]
    [InlineData("vcenter", "HOSTLIST=n1;n10|VMS=n10,n1", "'n10' instead of 'n1'", false)]
    [InlineData("vcenter", "HOSTLIST=n1|VMS=N1 clone,n1", "'N1 clone' instead of 'n1'", false)]
    [InlineData("vcenter", "HOSTLIST=n1|VMS=n10", "no virtual machine named 'n1'", false)]
    [InlineData("vcenter", "HOSTLIST=n1|VMS=n1.old,n1", "matches names by prefix", false)]
    [InlineData("rackpdu", "hostlist=n1|outlets=n1.a=1\nn1.b=2\n", "exactly one line 'n1=OUTLET'", false)]
    [InlineData("rackpdu", "hostlist=n1 n10|outlets=n10=7\n", "exactly one line 'n1=OUTLET'", false)]
    [InlineData("rackpdu", "hostlist=n1|outlets=n1=1\nn1=2\n", "exactly one line 'n1=OUTLET'", false)]
    [InlineData("rackpdu", "hostlist=n1|outlet_config=/no/such/file", "'outlet_config'", false)]
    [InlineData("libvirt", "hostlist=Web WEB|hostMap=n1:web|hypervisor_uri=test:///default", "as Web and WEB", false)]
    [InlineData("vmware", "host_map=a-1=/other.vmx;a.1=/own.vmx|hostMap=n1:a.1", "would switch 'a-1'", false)]
    [InlineData("vmware", "device_host=localhost", "'host_map'", true)]
    [InlineData("ipmi", "hostname=n1 n10|ipaddr=127.0.0.1|userid=u|passwd=file:secret", "'n1' and 'n10'", true)]
    [InlineData("ibmrsa-telnet", "nodename=n1 n10", "'n1' and 'n10'", true)]
    [InlineData("dracmc-telnet", "nodename=n1 n10", "'n1' and 'n10'", true)]
    [InlineData("drac5", "hostname=n1", "exec:fence_drac5", true)]
    public async Task A_device_that_could_miss_its_target_loads_but_is_not_ready(
        string plugin, string parameters, string reason, bool isRefusedWhenNew)
    {
        var device = Device(plugin, parameters);
        await using var agent = Create(device);

        var probe = await agent.ProbeAsync(new ProbeRequest("n1", s_plenty), TestContext.Current.CancellationToken);
        var off = await RunAsync(agent, FenceAction.Off);

        Assert.False(probe.IsSound);
        Assert.Contains(reason, probe.Detail, StringComparison.Ordinal);
        Assert.Equal(FenceFailure.Configuration, off.Failure);
        Assert.Empty(Switched);
        if (isRefusedWhenNew)
        {
            await Assert.ThrowsAsync<FenceConfigurationException>(
                () => new StonithAgentFactory().DescribeAsync(device, TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public async Task A_machine_that_vmware_no_longer_lists_is_switched_on()
    {
        await using var agent = Create(Device("vmware", "host_map=n1=/one.vmx"));

        Assert.True((await RunAsync(agent, FenceAction.On)).Succeeded);
        Assert.Equal(["/one.vmx"], Switched);
    }

    // The real one keeps files under /run, so a script of its name stands in.
    [Fact]
    public async Task A_name_that_ippower9258_would_cut_is_not_used()
    {
        var plugin = _folder.Script("ippower9258", "#!/bin/sh\necho n1.a n1\n");
        Dictionary<string, string> parameters = new() { ["plugin"] = plugin, ["hostMap"] = "n1:n1.a" };
        await using var agent = Create(new FenceDevice("dev1", "stonith", ["n1"], parameters));

        Assert.Contains("at its first dot", (await RunAsync(agent, FenceAction.Off)).Detail, StringComparison.Ordinal);
    }

    private static Task<FenceResult> RunAsync(IFenceAgent agent, FenceAction action) =>
        agent.ExecuteAsync(new FenceRequest("n1", action, s_plenty), TestContext.Current.CancellationToken);

    private IFenceAgent Create(FenceDevice device) => new StonithAgentFactory().Create(device, new SecretSource(_folder.Path));

    // A device can't set PATH, so a script of the plug-in's name does that, and then runs it.
    private FenceDevice Device(string plugin, string parameters)
    {
        Assert.SkipUnless(File.Exists($"{Installed}/{plugin}"), "not installed: cluster-glue");
        _folder.Secret("secret", "s3cret");
        _folder.Script("record", $"#!/bin/sh\necho \"$*\" >> {_folder["switched"]}\n");
        _folder.Script("ha_log.sh", "#!/bin/sh\necho \"$*\" >&2\n");
        _folder.Script("ping", "#!/bin/sh\n");
        _folder.Script("snmpset", "#!/bin/sh\nrecord \"${5##*.}\"\n");
        _folder.Script("virsh", "#!/bin/sh\n[ \"$3\" != destroy ] || record \"$4\"\n");
        _folder.Script("vmware-cmd", "#!/bin/sh\n[ \"$3\" != hard ] || record \"$1\"\n");
        _folder.Script("ipmitool", "#!/bin/sh\ncase $* in *'power off') record off ;; esac\n");
        File.WriteAllText($"{Directory.CreateDirectory(_folder["VMware"]).FullName}/VIRuntime.pm", Toolkit);
        var all = parameters.Split('|').Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        all["plugin"] = plugin == "drac5" ? "external/drac5" : _folder.Script(
            plugin, $"#!/bin/sh\nPATH={_folder.Path}:$PATH PERL5LIB={_folder.Path} exec {Installed}/{plugin} \"$@\"\n");
        all["VI_CREDSTORE"] = all["community"] = "file:secret";
        all["pduip"] = "127.0.0.1";
        if (all.Remove("outlets", out var outlets))
        {
            File.WriteAllText(all["outlet_config"] = _folder["outlets"], outlets);
        }

        return new FenceDevice("dev1", "stonith", ["n1"], all);
    }
}
