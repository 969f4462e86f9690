using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Release;

/// <summary>A cluster of each release is upgraded node by node while both lock managers are in use.</summary>
[Tier(Tier.Full)]
public sealed class RollingUpgradeTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Whole_nodes_are_upgraded_one_at_a_time_and_both_managers_keep_granting(string commit)
    {
        ReleasedBuild release = await ReleasedBuild.GetAsync(commit);
        await using WorkingCluster cluster = new(3, release.Programs);
        await cluster.StartAsync();

        await cluster.RestartAsync(cluster.Nodes[0], ProgramSet.Current);
        if (commit is ReleaseHistory.V060 or ReleaseHistory.V070)
        {
            await AssertAlreadyOffIsRefusedAsync(cluster.Nodes[0]);
        }

        await cluster.RestartAsync(cluster.Nodes[1], ProgramSet.Current);
        await cluster.RestartAsync(cluster.Nodes[2], ProgramSet.Current);

        await cluster.StopAndAuditAsync();
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Released_programs_keep_working_when_first_clusterd_and_then_lockd_is_upgraded_under_them(string commit)
    {
        ReleasedBuild release = await ReleasedBuild.GetAsync(commit);
        await using WorkingCluster cluster = new(3, release.Programs);
        await cluster.StartAsync();

        await RollAsync(cluster, release.Programs with { Clusterd = ProgramSet.Current.Clusterd });
        await RollAsync(cluster, ProgramSet.Current with { Workload = release.Programs.Workload });

        string nodes = await release.Programs.CtlAsync([.. cluster.Nodes[0].Endpoint, "nodes"]);
        Assert.All(cluster.Nodes, node => Assert.Matches($@"\b{node.Name}\b.*\bup\b", nodes));
        await AssertSettingsWorkAsync(cluster.Nodes[0], release.Programs);
        await AssertNewEventsAreReadAsync(cluster.Nodes[0], release.Programs);
        await ReleasedBackup.AssertWorksAsync(cluster.Nodes[0], commit);
        await cluster.StopAndAuditAsync();
    }

    private static async Task AssertAlreadyOffIsRefusedAsync(Node node)
    {
        string[] add = ["device", "add", "vm", "--agent", "exec", "--targets", "n2", "-p", "agent=fence_dummy"];
        Exception refused = await Assert.ThrowsAnyAsync<Exception>(
            () => node.Programs.CtlAsync([.. node.Endpoint, .. add, "-p", "alreadyOff=confirm", "--who", "operator"]));
        Assert.Contains("needs feature level 12", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>A released clusterctl reads and changes the settings, and loses none that it does not know.</summary>
    private static async Task AssertSettingsWorkAsync(Node node, ProgramSet released)
    {
        await ProgramSet.Current.CtlAsync([.. node.Endpoint, "settings", "set", "timing.tolerance=8s", "--who", "operator"]);
        string[] commands = ["settings set timing.leaseMs=4500 --who operator", "settings show", "settings history", "events"];
        foreach (string command in commands)
        {
            Assert.NotEmpty(await released.CtlAsync([.. node.Endpoint, .. command.Split(' ')]));
        }

        string settings = await ProgramSet.Current.CtlAsync([.. node.Endpoint, "--json", "settings", "show"]);
        Assert.Matches("\"toleranceMs\": ?8000", settings);
        Assert.Matches("\"leaseMs\": ?4500", settings);
    }

    private static async Task AssertNewEventsAreReadAsync(Node node, ProgramSet released)
    {
        await released.CtlAsync([.. node.Endpoint, "token", "issue", "--who", "grace"]);
        Assert.Matches("token-changed.*grace", await released.CtlAsync([.. node.Endpoint, "events"]));
        Assert.Contains("token-changed", await released.CtlAsync([.. node.Endpoint, "history"]), StringComparison.Ordinal);
    }

    private static async Task RollAsync(WorkingCluster cluster, ProgramSet programs)
    {
        foreach (Node node in cluster.Nodes)
        {
            await cluster.RestartAsync(node, programs);
        }
    }
}
