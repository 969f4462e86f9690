using Cluster.Api.Contract;
using Cluster.Integration.Tests.Release;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>Real lockds are restarted beside real daemons, under clients that know nothing of it.</summary>
public sealed class LockdRestartTests
{
    private const string Space = LocalCluster.UserSpaceSpace;

    private readonly List<Service> _started = [];
    private long _counter;
    private FencingToken _newest;
    private volatile bool _isEnough;

    [Tier(Tier.Full)]
    [Fact]
    public async Task Restarts_by_SIGTERM_and_SIGKILL_one_after_the_other_and_all_at_once_lose_no_lock()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        List<LockdClient> clients = [];
        try
        {
            Service[] lockds = await Task.WhenAll(cluster.Nodes.Select(node => StartAsync(node)));
            List<HeldLock> kept = [];
            foreach (NodeDefinition node in cluster.Nodes)
            {
                clients.Add(await LockdClient.ConnectAsync(node.LockdSocket, Space));
                kept.Add(await Eventually.Ends(clients[^1].LockAsync(node.Name, LockMode.EX).AsTask(), "a lock to keep", Tails));
            }

            await using (LockdClient gone = await LockdClient.ConnectAsync(cluster.Nodes[0].LockdSocket, Space))
            {
                await gone.LockAsync("orphan", LockMode.EX, new() { Flags = LockFlags.Persistent });
            }

            Task<long[]> work = Task.WhenAll(clients.Select(client => Task.Run(() => IncrementAsync(client))));
            for (int round = 0; round < 2 * lockds.Length; round++)
            {
                int each = round % lockds.Length;
                await (round < lockds.Length ? lockds[each].StopAsync() : lockds[each].KillAsync());
                lockds[each] = await StartAsync(cluster.Nodes[each]);
                await AssertKeptAsync(cluster, clients);
            }

            await Task.WhenAll(lockds.Select(lockd => lockd.KillAsync()));
            await Task.WhenAll(cluster.Nodes.Select(node => StartAsync(node)));
            await AssertKeptAsync(cluster, clients);

            _isEnough = true;
            Assert.Equal((await Eventually.Ends(work, "the increments", Tails)).Sum(), _counter);
            Assert.All(kept, held => Assert.True(held.IsValid));
            Assert.Empty(await cluster.LedgerAsync(cluster.Nodes[0]));
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
            await Task.WhenAll(_started.Select(lockd => lockd.DisposeAsync().AsTask()));
        }
    }

    private string Tails() => string.Concat(_started.TakeLast(4).Select(lockd => lockd.Tail));

    private async Task<Service> StartAsync(NodeDefinition node)
    {
        Service lockd = Service.On(node, node.Lockd("--space", Space, "--replay-window", "120"));
        _started.Add(lockd);
        await lockd.ReadyAsync();
        return lockd;
    }

    private async Task AssertKeptAsync(RunningCluster cluster, List<LockdClient> clients)
    {
        foreach ((LockdClient client, int index) in clients.Select((client, index) => (client, index)))
        {
            string next = cluster.Nodes[(index + 1) % clients.Count].Name;
            Task<HeldLock> asked = client.LockAsync(next, LockMode.CR, LockRequestOptions.NoQueue).AsTask();
            await Assert.ThrowsAsync<LockNotAvailableException>(() => Eventually.Ends(asked, "a denial", Tails));
        }

        Task<HeldLock> orphaned = clients[1].LockAsync("orphan", LockMode.CR, LockRequestOptions.NoQueue).AsTask();
        await Assert.ThrowsAsync<LockNotAvailableException>(() => Eventually.Ends(orphaned, "a denial by the orphan", Tails));
        await cluster.UntilAsync(
            "the lock space is ready", cluster.Nodes, seen => seen.Groups is [{ State: GroupState.Ready, Members.Count: 3 }]);
        long before = Volatile.Read(ref _counter);
        await Eventually.Holds(() => Volatile.Read(ref _counter) > before + 20, "more increments", Tails);
    }

    // Only the lock keeps the counter right.
    private async Task<long> IncrementAsync(LockdClient client)
    {
        long increments = 0;
        for (; !_isEnough; increments++)
        {
            await using HeldLock held = await client.LockAsync("counter", LockMode.EX);
            Promise.Kept(held.Token > _newest, $"the token {held.Token} is not greater than {_newest}");
            _newest = held.Token;
            long read = _counter;
            await Task.Delay(1);
            Volatile.Write(ref _counter, read + 1);
        }

        return increments;
    }
}
