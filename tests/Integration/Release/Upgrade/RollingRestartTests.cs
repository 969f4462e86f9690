using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Release;

/// <summary>
/// What a package upgrade does to each node, while every node holds a lock in each manager that all others wait for, and all
/// increment shared counters.
/// </summary>
[Tier(Tier.Full)]
public sealed class RollingRestartTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    [Fact]
    public async Task Daemons_restart_in_place_and_by_signal_and_no_lock_is_lost()
    {
        await using WorkingCluster cluster = new(3, ProgramSet.Current);
        await cluster.StartAsync();

        foreach (Node node in cluster.Nodes)
        {
            await cluster.KeepLocksAsync(node, node.RestartDaemonInPlaceAsync);
            await cluster.KeepLocksAsync(node, () => node.RestartDaemonBySignalAsync());
        }

        await cluster.StopAndAuditAsync();
    }

    [Fact]
    public async Task The_daemon_and_then_lockd_restart_on_each_node_and_no_lock_is_lost()
    {
        await using WorkingCluster cluster = new(3, ProgramSet.Current);
        await cluster.StartAsync();

        foreach (Node node in cluster.Nodes)
        {
            await cluster.KeepLocksAsync(node, async () =>
            {
                await node.RestartDaemonInPlaceAsync();
                await node.Lockd!.StopAsync();
                await node.StartLockdAsync();
            });
        }

        await cluster.StopAndAuditAsync();
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Released_lock_managers_keep_their_locks_through_a_restart_of_the_daemon(string commit)
    {
        ReleasedBuild release = await ReleasedBuild.GetAsync(commit);
        await using WorkingCluster cluster = new(3, release.Programs with { Clusterd = ProgramSet.Current.Clusterd });
        await cluster.StartAsync();

        foreach (Node node in cluster.Nodes)
        {
            await cluster.KeepLocksAsync(node, node.RestartDaemonInPlaceAsync);
        }

        await cluster.StopAndAuditAsync();
    }
}
