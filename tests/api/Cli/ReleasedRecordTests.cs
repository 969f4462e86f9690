using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Supervision;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Tests;

/// <summary>What a released supervisor, worker or daemon left on its host is read; see <c>HostRecords.cs.txt</c>.</summary>
public sealed class ReleasedRecordTests
{
    private const string Records = "host-records.tar.gz";

    private static readonly RosterEntry s_initial = new(1, "a", "192.0.2.1:7100", "key-a");
    private static readonly RosterEntry s_self = new(5, "b", "[2001:db8::5]:7100", "key-b");

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V080)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_action_is_awaited_and_is_killed_only_after_its_deadline(string release)
    {
        const int Sigkilled = 137;
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);

        Assert.Equal(0, await SettleAsync(folder, "running", endsByItself: true));
        Assert.Equal(0, await SettleAsync(folder, "killed", endsByItself: true));
        Assert.Equal(Sigkilled, await SettleAsync(folder, "overdue", endsByItself: false));
    }

    /// <summary>A worker that does not recognize its folder draws a new key, and so loses its membership.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_worker_is_still_enrolled_and_configured(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        StateFolder state = new(folder["host/worker"]);

        Assert.Equal(new Enrollment("b.example", s_initial, s_self, "certificate\n", "ca\n", "former ca\n"), state.Read());
        Assert.Equal("certificate\n", File.ReadAllText(state.CertificateFile));
        Assert.Equal("ca\nformer ca\n", File.ReadAllText(state.AuthorityFile));
        Assert.True(state.IsConfigured);
        DaemonConfiguration read = ConfigurationFile.Parse(File.ReadAllText(state.ConfigurationFile), state.ConfigurationFile);
        Assert.Equal((5u, "b", false), (read.Self.Id, read.Self.Name, read.IsFounder));
        Assert.Equal(new StateFolder("/var/lib/sample").DataOf(5), read.DataDirectory);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_roster_and_claim_name_their_workers(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);

        Roster roster = JsonSerializer.Deserialize(File.ReadAllText(folder["host/roster"]), EnrollmentJson.Default.Roster)!;

        Assert.Equal(s_initial, roster.Initial);
        Assert.Equal([s_initial, s_self], roster.Members);
        Assert.Equal(
            new WorkerClaim(s_self.Address, s_initial, 5),
            JsonSerializer.Deserialize(File.ReadAllText(folder["host/claim"]), EnrollmentJson.Default.WorkerClaim));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_note_names_the_armed_watchdog(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);

        Assert.Equal(
            new ResetNote(5_000_000, "sample-boot 700", new("/nonexistent/dog", TimeSpan.FromSeconds(9)), default),
            ResetNote.Read(ResetNote.PathOf(folder["host"], "watchdog7")));
    }

    /// <summary><c>JoiningShareTests</c> records and installs it.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_share_of_a_joining_node_names_its_devices_and_units(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, "joining-share.tar.gz");

        Share share = Share.Parse(File.ReadAllText(folder["n2.share"]), "n2.share");

        Assert.Equal("2 sample n2 2 127.0.0.2", $"{share.Format} {share.Cluster} {share.Node} {share.Id} {share.Host}");
        Assert.True(share.Joining is { Watchdog: "/nonexistent/dog", Disks: ["/nonexistent/disk"], LoadsDriver: false });
        Assert.Equal(["clusterd", "lockd", "cluster-dlmd"], Services.UnitsOf(share));
    }

    /// <summary>Puts a process of this test in the place of the recorded one, and returns its exit code.</summary>
    private static async Task<int> SettleAsync(TemporaryFolder folder, string name, bool endsByItself)
    {
        CancellationToken stop = TestContext.Current.CancellationToken;
        using Process action = Process.Start(new ProcessStartInfo("setsid", ["sh", "-c", "cat /proc/$$/stat; exec cat"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        using StreamWriter input = action.StandardInput;
        string[] stat = (await action.StandardOutput.ReadLineAsync(stop))!.Split(' ');
        string[] recorded = File.ReadAllLines(folder["host/process"]);
        string path = folder[$"host/{name}.action"];
        File.WriteAllText(path, string.Join(' ', File.ReadAllText(path).Split(' ')
            .Select(word => word == recorded[0] ? stat[0] : word == recorded[1] ? stat[21] : word)));

        Task<bool> settled = new ActionRecord(path).SettleAsync();
        if (endsByItself)
        {
            Assert.False(settled.IsCompleted);
            input.Close();
        }

        Assert.True(await settled.WaitAsync(Eventually.Deadline, stop));
        await Eventually.Ends(action.WaitForExitAsync(stop), "the action to end");
        return action.ExitCode;
    }
}
