using System.Diagnostics;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// A client of one node that locks names which no paused client holds: unused ones, and a few that all nodes share. It asks at a
/// fixed rate without waiting for earlier answers, so that one stalled request hides no other. A lost session fails the test.
/// </summary>
internal static class Bystander
{
    private const int SharedNames = 8;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(50);

    /// <returns>How long each request waited.</returns>
    public static async Task<Interval[]> RunAsync(NodeDefinition node, Task until)
    {
        CancellationToken stop = TestContext.Current.CancellationToken;
        await using LockdClient client = await LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace, stop);
        List<Task<Interval>> requests = [];
        for (int number = 0; !until.IsCompleted; number++)
        {
            requests.Add(LockAsync(number % 2 == 0 ? $"unused-{node.Name}-{number}" : $"shared-{number / 2 % SharedNames}"));
            await Task.Delay(s_interval, stop);
        }

        return await Task.WhenAll(requests);

        async Task<Interval> LockAsync(string name)
        {
            long asked = Stopwatch.GetTimestamp();
            await using HeldLock held = await client.LockAsync(name, LockMode.EX, null, stop);
            return Interval.Since(asked);
        }
    }
}
