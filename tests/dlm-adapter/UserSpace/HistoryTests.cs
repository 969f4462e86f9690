using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>
/// Histories of real runs, checked against the sequential specification of a lock and the register that it guards.
/// </summary>
public sealed class HistoryTests
{
    private const int Phase = 1000;

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task While_a_node_dies_all_happens_as_if_in_one_order(int dead)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        LockHistory history = new();
        List<LockUsers> users = [];
        foreach (TestNode node in cluster.Nodes)
        {
            users.Add(new LockUsers(history, (ILockSpace[])[await node.ConnectAsync(), await node.ConnectAsync()], users.Count));
        }

        await Progress(cluster, history);
        TestNode victim = cluster[dead];
        cluster.Nodes.Remove(victim);
        foreach (TestNode node in cluster.Nodes.Append(victim))
        {
            node.Wire.Cut();
        }

        cluster.Cluster.DeclareDown(victim.Node);
        await Eventually.Holds(
            () => cluster.Nodes.TrueForAll(n => n.Lockd.GetStatus("s")!.State == LockSpaceState.Stopped), "the survivors to stop");
        await Eventually.Ends(users[dead].PowerOffAsync(), "the users to end with their machine");
        cluster.Nodes.ForEach(n => n.Wire.Heal());
        cluster.Cluster.ProveStopped(victim.Node);
        await cluster.UntilReadyAsync();
        await Progress(cluster, history);

        await Eventually.Ends(Task.WhenAll(users.Select(u => u.FinishAsync())), "the users to finish", cluster.Describe);
        CheckResult<GuardedCall> result = history.Check();
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
        await victim.DisposeAsync();
        users.ForEach(u => u.Dispose());
    }

    private static Task Progress(TestCluster cluster, LockHistory history)
    {
        int goal = history.Count + Phase;
        return Eventually.Holds(() => history.Count >= goal, $"{Phase} more operations", cluster.Describe);
    }
}
