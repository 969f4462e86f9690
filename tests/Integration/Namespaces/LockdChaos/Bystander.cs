using System.Diagnostics;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// A client of one node that locks names which no paused client holds: unused ones, and a few that all nodes share. It asks at a
/// fixed rate without waiting for earlier answers, so that one stalled request hides no other. A lost session fails the test.
/// Twice a second it also opens a session for one request, as a short-lived program does.
/// </summary>
internal static class Bystander
{
    private const int SharedNames = 8;
    private const int RequestsPerNewSession = 10;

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
            if (number % RequestsPerNewSession == 0)
            {
                requests.Add(LockInNewSessionAsync(node, $"once-{node.Name}-{number}", stop));
            }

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

    private static async Task<Interval> LockInNewSessionAsync(NodeDefinition node, string name, CancellationToken stop)
    {
        long asked = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                await using LockdClient own = await LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace, stop);
                await using HeldLock held = await own.LockAsync(name, LockMode.EX, null, stop);
                return Interval.Since(asked);
            }
            catch (LockdConnectException) when (Stopwatch.GetElapsedTime(asked) < Eventually.Deadline)
            {
                await Task.Delay(s_interval, stop);
            }
        }
    }
}
