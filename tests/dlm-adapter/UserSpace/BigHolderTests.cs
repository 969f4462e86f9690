using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A client with many more locks than one slice handles.</summary>
public sealed class BigHolderTests : IAsyncDisposable
{
    private const int Count = 40 * LockSpaceHost.SliceSize;

    private readonly SeveralLockds _lockds = new();

    public ValueTask DisposeAsync() => _lockds.DisposeAsync();

    [Fact]
    public async Task Its_persistent_locks_become_orphans_in_slices_and_a_handover_in_between_would_find_all()
    {
        Lockd lockd = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        LockdClient holder = await _lockds.ConnectAsync(0, "s");
        await LockManyAsync(holder, LockMode.EX, LockFlags.Persistent);
        LockSpaceHost host = lockd.Hosts.Single();
        Dictionary<int, int> recordedByOrphans = [];
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        host.GateQueue.Post(LookBetweenSlices);
        await holder.DisposeAsync();
        await Eventually.Ends(done.Task, "the last orphan");

        Assert.Contains(recordedByOrphans.Keys, orphans => orphans < Count);
        Assert.All(recordedByOrphans, seen => Assert.Equal((0, Count), (seen.Key % LockSpaceHost.SliceSize, seen.Value)));

        void LookBetweenSlices()
        {
            int orphans = host.Users.Orphans.All.Count();
            if (orphans > 0 && !recordedByOrphans.ContainsKey(orphans))
            {
                recordedByOrphans[orphans] = host.Users.Orphans.ToGrants().Length;
            }

            if (orphans == Count || host.IsEnded)
            {
                done.SetResult();
            }
            else
            {
                host.GateQueue.Post(LookBetweenSlices);
            }
        }
    }

    [Fact]
    public async Task An_adoption_during_its_close_finds_a_lock_of_the_last_slice()
    {
        Lockd lockd = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        LockdClient holder = await _lockds.ConnectAsync(0, "s");
        await LockManyAsync(holder, LockMode.EX, LockFlags.Persistent);
        FencingToken former = (await holder.LockAsync("last", LockMode.EX, new() { Flags = LockFlags.Persistent })).Token;
        LockdClient heir = await _lockds.ConnectAsync(0, "s");
        await heir.LockAsync("registered", LockMode.EX);
        LockSpaceHost host = lockd.Hosts.Single();
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (host.Gate)
        {
            host.Users.Orphans.Changed += () => begun.TrySetResult();
        }

        Task closed = holder.DisposeAsync().AsTask();
        await Eventually.Ends(begun.Task, "the first orphan");
        FencingToken adopted = (await Eventually.Ends(
            heir.LockAsync("last", LockMode.EX, new() { Flags = LockFlags.Orphan }).AsTask(), "the adoption")).Token;

        Assert.True(former < adopted);
        await Eventually.Ends(closed, "the close");
    }

    [Fact]
    public async Task Its_locks_outlast_a_join_and_the_gate_opens_during_their_release()
    {
        Lockd first = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        LockdClient holder = await _lockds.ConnectAsync(0, "s");
        await LockManyAsync(holder, LockMode.EX);

        await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        LockdClient other = await _lockds.ConnectAsync(1, "s");
        Task[] waiting = [.. Enumerable.Range(0, 20).Select(each => other.LockAsync($"r{each * 999}", LockMode.EX).AsTask())];
        await Eventually.Ends(other.LockAsync("free", LockMode.EX).AsTask(), "a lock after the join");
        Assert.DoesNotContain(waiting, request => request.IsCompleted);

        LockSpaceHost host = first.Hosts.Single();
        TaskCompletionSource<int> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        host.GateQueue.Post(LookBetweenSlices);
        await Eventually.Ends(Task.WhenAll([.. waiting, holder.DisposeAsync().AsTask()]), "the release");

        Assert.InRange(await Eventually.Ends(seen.Task, "a look between two slices"), 1, Count - 1);

        void LookBetweenSlices()
        {
            if (host.LockCount < Count || host.IsEnded)
            {
                seen.SetResult(host.LockCount);
            }
            else
            {
                host.GateQueue.Post(LookBetweenSlices);
            }
        }
    }

    [Fact]
    public async Task Its_releases_do_not_pile_up_for_the_step_that_ends_a_recovery()
    {
        Lockd first = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        Lockd master = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        LockdClient other = await _lockds.ConnectAsync(1, "s");
        LockdClient holder = await _lockds.ConnectAsync(0, "s");
        await LockManyAsync(other, LockMode.NL);
        await LockManyAsync(holder, LockMode.EX);
        LockSpaceHost host = first.Hosts.Single();

        Task closed;
        lock (master.Hosts.Single().Gate) // The recovery lasts as long as this.
        {
            _lockds.Cluster.Restart("s", "a test");
            Assert.True(SpinWait.SpinUntil(() => host.Core.State == Mastering.LockSpaceState.Recovering, 30_000));
            closed = holder.DisposeAsync().AsTask();
            Assert.True(SpinWait.SpinUntil(() => host.Core.KeptOperations > 0, 30_000));

            Assert.False(SpinWait.SpinUntil(() => host.Core.KeptOperations > 2 * LockSpaceHost.SliceSize, 300));
        }

        await Eventually.Ends(LockManyAsync(other, LockMode.EX), "all its locks");
        await Eventually.Ends(closed, "the close");
    }

    [Fact]
    public async Task Its_releases_do_not_pile_up_for_the_step_that_renews_the_lease()
    {
        TimeSpan term = TimeSpan.FromSeconds(1);
        Lockd lockd = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] }, membership =>
        {
            KeepRenewing();
            return membership;
        });
        LockdClient holder = await _lockds.ConnectAsync(0, "s");
        await LockManyAsync(holder, LockMode.EX);
        LockSpaceHost host = lockd.Hosts.Single();
        lock (host.Gate)
        {
            var last = _lockds.Nodes[0].Lease.Deadline;
            _lockds.Nodes[0].Lease.RealDeadline = () => last;
        }

        await Eventually.Holds(() => !host.IsLeaseHeld, "the lease to run out");
        Task closed = holder.DisposeAsync().AsTask();
        Assert.True(SpinWait.SpinUntil(() => host.Core.Counters.Deferred > 0, 30_000));
        Assert.False(SpinWait.SpinUntil(() => host.Core.Counters.Deferred > 2 * LockSpaceHost.SliceSize, 300));
        KeepRenewing();

        await Eventually.Ends(LockManyAsync(await _lockds.ConnectAsync(0, "s"), LockMode.EX), "all its locks");
        await Eventually.Ends(closed, "the close");

        void KeepRenewing() => _lockds.Nodes[0].Lease.RealDeadline = () => _lockds.Nodes[0].Now + term;
    }

    [Fact]
    public async Task The_release_of_a_parent_forgets_its_tree_and_visits_none_of_its_other_locks()
    {
        Lockd lockd = await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        await using RawClient raw = await RawClient.GreetedAsync(_lockds.SocketOf(0));
        const ulong Parent = 2 * LockSpaceHost.SliceSize;
        for (ulong number = 1; number <= Parent + 2; number++)
        {
            // The last two are a child and a grandchild.
            TakeLock take = new() { Lock = number, Resource = $"r{number}", Mode = Mode.Ex };
            take.Parent = number > Parent ? number - 1 : 0;
            raw.Send(new ClientMessage { TakeLock = take });
            Assert.NotNull((await raw.ReceiveAsync()).Granted);
        }

        LockSpaceHost host = lockd.Hosts.Single();
        Session session;
        lock (host.Gate)
        {
            session = ((SessionLock)host.Users.Find(new(host.Core.Self, 1))!).Session;
        }

        long before = session.LocksVisited;
        raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = Parent } });
        await raw.TakeAsync(Parent, $"r{Parent}", Mode.Ex);

        Assert.Equal((int)Parent, session.Locks);
        Assert.InRange(session.LocksVisited - before, 0, LockSpaceHost.SliceSize);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Its_releases_pause_beside_those_of_another_session_but_not_if_it_was_evicted(bool isEvicted)
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await LockManyAsync(await node.Others[0].ConnectAsync(), LockMode.NL);
        LockdClient[] holders = isEvicted ? [await node.ConnectAsync()] : [await node.ConnectAsync(), await node.ConnectAsync()];
        await Task.WhenAll(holders.Select(holder => LockManyAsync(holder, LockMode.PR)));
        LockSpaceHost host = node.Lockd.Hosts.Single();
        if (isEvicted)
        {
            LockQuestion order = new() { Topic = LockTopic.EndSessions, Process = Environment.ProcessId };
            Assert.Equal(1, node.Ask(order, InspectionJson.Default.EndedSessionsReport).Ended);
        }

        Task closed;
        lock (node.Others[0].Lockd.Hosts.Single().Gate) // The recovery lasts as long as this.
        {
            node.Others.Cluster.Restart("s", "a test");
            Assert.True(SpinWait.SpinUntil(() => host.Core.State == Mastering.LockSpaceState.Recovering, 30_000));
            closed = Task.WhenAll(holders.Select(holder => holder.DisposeAsync().AsTask()));
            Assert.True(SpinWait.SpinUntil(() => host.Core.KeptOperations >= holders.Length * LockSpaceHost.SliceSize, 30_000));

            // A pause lasts 5 s.
            int waitMs = isEvicted ? 4000 : 300;
            Assert.Equal(isEvicted, SpinWait.SpinUntil(() => host.Core.KeptOperations > 3 * LockSpaceHost.SliceSize, waitMs));
        }

        await Eventually.Ends(closed, "the close");
    }

    private static async Task LockManyAsync(LockdClient client, LockMode mode, LockFlags flags = LockFlags.None)
    {
        foreach (int[] some in Enumerable.Range(0, Count).Chunk(LockSpaceHost.SliceSize))
        {
            await Task.WhenAll(some.Select(each => client.LockAsync($"r{each}", mode, new() { Flags = flags }).AsTask()));
        }
    }
}
