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

        await RollAsync(cluster, ProgramSet.Current);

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
        await cluster.StopAndAuditAsync();
    }

    private static async Task RollAsync(WorkingCluster cluster, ProgramSet programs)
    {
        foreach (Node node in cluster.Nodes)
        {
            await cluster.RestartAsync(node, programs);
        }
    }
}
