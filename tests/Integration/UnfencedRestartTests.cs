using Cluster.Api.Contract;
using Cluster.Integration.Tests.Release;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>Real lockds are restarted or absent while a node is not fenced. They join the lock space on first use.</summary>
public sealed class UnfencedRestartTests : IAsyncDisposable
{
    private readonly List<Service> _lockds = [];
    private string[] _options = [];
    private readonly List<LockdClient> _clients = [];

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        await Task.WhenAll(_lockds.Select(lockd => lockd.DisposeAsync().AsTask()));
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task What_was_granted_before_a_restart_is_granted_after_it_and_the_down_nodes_locks_are_not()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            each => each with { WithFenceDevices = false });
        (NodeDefinition n1, NodeDefinition n2, NodeDefinition n3) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        await cluster.UntilAsync("feature level 12", [n1], seen => seen.FeatureLevel >= 12);
        Service[] lockds = await Task.WhenAll(cluster.Nodes.Select(StartAsync));
        (LockdClient first, LockdClient second) = (await ConnectAsync(n1), await ConnectAsync(n2));
        LockdClient failing = await ConnectAsync(n3);
        await cluster.UntilAsync("three members", [n1], seen => seen.Groups is [{ State: GroupState.Ready, Members.Count: 3 }]);

        // The first user masters a resource, so only n2 knows of n3's locks on the first two kinds.
        (string[] read, string[] written, string[] own) = (Names("read", 8), Names("written", 8), Names("own", 8));
        await HoldAsync(second, LockMode.NL, [.. read, .. written]);
        HeldLock[] kept = await HoldAsync(first, LockMode.NL, read);
        await HoldAsync(failing, LockMode.PR, read);
        HeldLock[] lost = await HoldAsync(failing, LockMode.EX, [.. written, .. own]);
        await lockds[2].SignalAsync("STOP");
        n3.Power.Off();
        await Eventually.Holds(() => HasTestimony(n1) && HasTestimony(n2), "n3 is down", Tails);
        Task<HeldLock>[] rivals = [.. written.Concat(own).Select(name => first.LockAsync(name, LockMode.EX).AsTask())];
        string[] free = [.. read, .. await FindGrantableAsync(first, Names("unused", 60))];
        Assert.True(free.Length > read.Length);

        await second.DisposeAsync(); // No client makes the next lockd join.
        await lockds[1].KillAsync();
        lockds[1] = await StartAsync(n2);
        await AssertAsBeforeAsync(first);

        await lockds[0].StopAsync();
        lockds[0] = await StartAsync(n1);
        await AssertAsBeforeAsync(first);

        await Task.WhenAll(lockds[0].KillAsync(), lockds[1].KillAsync());
        await Task.WhenAll(StartAsync(n1), StartAsync(n2));
        await AssertAsBeforeAsync(await ConnectAsync(n2));

        await lockds[2].KillAsync();
        await RunningCluster.CtlAsync(n1, "confirm", n3.Name, "--who", "ann", "--yes");
        HeldLock[] passed = await Eventually.Ends(Task.WhenAll(rivals), "the locks of n3", Tails);
        Promise.Kept(passed.Zip(lost).All(each => each.First.Token > each.Second.Token), "a token has not grown");
        Assert.All(kept, held => Assert.True(held.IsValid));
        await Eventually.Holds(() => !HasTestimony(n1) && !HasTestimony(n2), "the testimonies to be deleted", Tails);

        async Task AssertAsBeforeAsync(LockdClient client)
        {
            await Task.WhenAll((await HoldAsync(client, LockMode.PR, free)).Select(held => held.DisposeAsync().AsTask()));
            await cluster.UntilAsync("the wait for n3", [n1], seen => seen.Groups is [{ State: GroupState.Stopped }]);
            Promise.Kept(!rivals.Any(rival => rival.IsCompletedSuccessfully), "a lock of the unfenced node was given away");
        }
    }

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData("killed")]
    [InlineData("maintenance")]
    [InlineData("set-aside")]
    public async Task A_lockd_that_is_killed_or_set_aside_blocks_only_its_locks_and_keeps_them(string how)
    {
        bool isSilent = how != "killed";
        _options = how == "set-aside" ? ["--per-space", "jobs:silent-node=set-aside"] : [];
        await using RunningCluster cluster = await RunningCluster.StartAsync(
            each => each with { WithFenceDevices = false, Tolerance = TimeSpan.FromSeconds(how == "set-aside" ? 120 : 5) });
        (NodeDefinition n1, NodeDefinition n3) = (cluster.Nodes[0], cluster.Nodes[2]);
        await cluster.UntilAsync("feature level 14", cluster.Nodes, seen => seen.FeatureLevel >= 14);
        Service[] lockds = await Task.WhenAll(StartAsync(n1), StartAsync(n3));
        (LockdClient first, LockdClient absent) = (await ConnectAsync(n1), await ConnectAsync(n3));
        if (how == "maintenance")
        {
            await RunningCluster.CtlAsync(n3, "maintenance", n3.Name);
        }
        else if (how == "set-aside")
        {
            await cluster.UntilAsync("two members", [n1], seen => seen.Groups is [{ State: GroupState.Ready, Members.Count: 2 }]);
            await Task.Delay(TimeSpan.FromSeconds(2)); // No route shows the first summary.
        }

        string[] own = Names("own", 8);
        HeldLock[] kept = await HoldAsync(absent, LockMode.EX, own);
        if (isSilent)
        {
            await lockds[1].SignalAsync("STOP");
            n3.Power.Hang();
        }
        else
        {
            await lockds[1].KillAsync();
        }

        Task<HeldLock>[] rivals = [.. own.Select(name => first.LockAsync(name, LockMode.EX).AsTask())];
        await HoldAsync(first, LockMode.EX, Names("unused", 20));
        if (isSilent)
        {
            await lockds[1].SignalAsync("CONT");
            n3.Power.Resume();
        }
        else
        {
            await StartAsync(n3);
        }

        await cluster.UntilAsync("n3 is back", [n1], seen => seen.Groups is [{ State: GroupState.Ready, Members.Count: 2 }]);
        await HoldAsync(absent, LockMode.EX, Names("later", 1));
        Assert.All(kept, held => Assert.True(held.IsValid));
        Promise.Kept(!rivals.Any(rival => rival.IsCompletedSuccessfully), "a lock of the absent node was given away");
        await Task.WhenAll(kept.Select(held => held.DisposeAsync().AsTask()));
        await Eventually.Ends(Task.WhenAll(rivals), "the locks of n3", Tails);
    }

    private static string[] Names(string kind, int count) => [.. Enumerable.Range(0, count).Select(each => $"{kind}{each}")];

    private static bool HasTestimony(NodeDefinition node) => File.Exists($"{node.LockdSocket}.jobs.testimony");

    private static async Task<IEnumerable<string>> FindGrantableAsync(LockdClient client, string[] names)
    {
        return (await Task.WhenAll(names.Select(TryAsync))).OfType<string>();

        async Task<string?> TryAsync(string name)
        {
            try
            {
                await using var held = await client.LockAsync(name, LockMode.PR, new() { Timeout = TimeSpan.FromSeconds(3) });
                return name;
            }
            catch (LockTimeoutException)
            {
                return null;
            }
        }
    }

    private Task<HeldLock[]> HoldAsync(LockdClient client, LockMode mode, string[] names) =>
        Eventually.Ends(Task.WhenAll(names.Select(name => client.LockAsync(name, mode).AsTask())), $"locks in {mode}", Tails);

    private string Tails() => string.Concat(_lockds.TakeLast(3).Select(lockd => lockd.Tail));

    private async Task<LockdClient> ConnectAsync(NodeDefinition node)
    {
        _clients.Add(await LockdClient.ConnectAsync(node.LockdSocket, "jobs"));
        return _clients[^1];
    }

    private async Task<Service> StartAsync(NodeDefinition node)
    {
        // Not on the machine, so that a stopped lockd keeps its connections open through a power-off.
        Service lockd = new("env", node.Folder, node.Lockd(["--replay-window", "120", .. _options]));
        _lockds.Add(lockd);
        await lockd.ReadyAsync();
        return lockd;
    }
}
