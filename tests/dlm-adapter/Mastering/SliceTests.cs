using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>The work of one input does not grow with the number of locks.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class SliceTests
{
    private const int Slice = 16;

    [Theory]
    [InlineData(200)]
    [InlineData(2000)]
    public void No_input_does_more_than_a_slice(int locks) => Assert.InRange(MostWork(locks, default), Slice, 2 * Slice);

    [Tier(Tier.Shipped)]
    [Fact]
    public void Work_that_is_not_sliced_is_caught() => Assert.True(MostWork(200, RecoveryMutations.Unsliced) > 2 * Slice);

    [Fact]
    public void No_promise_breaks_with_tiny_slices()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            new SimulatedSpace(seed, LockSpaceMutations.None) { SliceSize = 3, MixesReleases = seed % 4 == 0 }.Run(3000);
        }
    }

    [Fact]
    public void Releases_that_waited_for_a_link_are_sent_again_in_parts()
    {
        const int Window = 2 * PeerLink.ResendOnTimeout;
        LockSpaceDriver space = new(MasteringPolicy.LowestSlot);
        space.Options = space.Options with { MaxUnacknowledged = Window };
        space.Add(1, 0);
        space.Add(2, 1);
        space.Started();
        List<LockId> held = [.. Enumerable.Range(0, 5 * Window).Select(each => space.Request(2, $"r{each}", LockMode.EX))];
        space.DeliverAll();
        Assert.Equal(held.Count, space[1].Counters.MasteredLocks);
        held.ForEach(id => space.Unlock(id));
        space.LoseAll();

        space.AfterInput = core => Assert.InRange(core.Effects.Messages.Count, 0, Window);
        space.Do(2, core => core.PeerReset(new(1), space.Now));
        space.DeliverAll();

        Assert.Equal(0, space[1].Counters.MasteredLocks);
    }

    [Fact]
    public void An_index_rehashes_few_entries_at_a_time_as_it_grows_and_shrinks()
    {
        const int Entries = 50_000;
        int rehashed = 0;
        PlaceIndex index = new(place =>
        {
            rehashed++;
            return (uint)place;
        });

        for (int step = 0; step < 2 * Entries; step++, rehashed = 0)
        {
            Action<int, uint> change = step < Entries ? index.Add : index.Remove;
            change(step % Entries, (uint)(step % Entries));
            Assert.InRange(rehashed, 0, 16);
        }
    }

    [Fact]
    public void A_map_finds_its_entries_while_it_fills_and_empties()
    {
        GradualMap<ulong, string> map = new(ulong.Parse);
        ulong[] keys = [.. Enumerable.Range(0, 20_000).Select(each => (ulong)each << 12)];
        for (int round = 0; round < 2; round++)
        {
            Array.ForEach(keys, key => Assert.True(map.TryAdd($"{key}") && !map.TryAdd($"{key}")));
            new Random(round).Shuffle(keys);
            Assert.All(keys, key => Assert.True(map.Remove(key) == $"{key}" && !map.TryGetValue(key, out _)));
        }
    }

    [Fact]
    public void A_queue_of_blocks_equals_a_queue_while_it_fills_and_empties()
    {
        BlockQueue<int> queue = new();
        Queue<int> model = [];
        Random random = new(1);
        foreach (int percentAdded in new[] { 90, 50, 0, 0, 60, 100, 40 })
        {
            for (int step = 0; step < 10_000; step++)
            {
                if (random.Next(100) < percentAdded)
                {
                    model.Enqueue(step);
                    queue.Enqueue(step);
                }
                else if (model.TryDequeue(out _))
                {
                    queue.RemoveFirst();
                }

                Assert.Equal((model.TryPeek(out int expected), expected), (queue.TryPeek(out int first), first));
                Assert.Equal(model.Count == 0, queue.IsEmpty);
            }
        }

        queue.Clear();
        queue.Enqueue(1);
        queue.RemoveFirst();
        Assert.True(queue.IsEmpty);
    }

    [Fact]
    public void A_large_map_equals_a_dictionary_while_it_crosses_its_limit_both_ways()
    {
        const int Keys = 2 * LargeMap<int, string>.FewEntries;
        LargeMap<int, string> map = new(int.Parse);
        Dictionary<int, string> model = [];
        Random random = new(1);
        foreach (int percentAdded in new[] { 90, 30, 90, 0, 0, 0, 60 })
        {
            for (int step = 0; step < 4 * Keys; step++)
            {
                int key = random.Next(Keys);
                Assert.Equal(model.GetValueOrDefault(key), map.TryGetValue(key, out string? found) ? found : null);
                if (random.Next(100) >= percentAdded)
                {
                    model.Remove(key);
                    map.Remove(key);
                }
                else if (model.TryAdd(key, $"{key}"))
                {
                    map.Add(model[key]);
                }
            }

            Assert.Equal(model.Values.Order(), map.Values.Order());
        }

        map.Clear();
        Assert.Empty(map.Walk());
    }

    [Fact]
    public void A_walk_misses_no_entry_of_a_large_map_that_changes_meanwhile()
    {
        const int Entries = 2 * LargeMap<int, string>.FewEntries;
        LargeMap<int, string> map = new(int.Parse);
        int[] keys = [.. Enumerable.Range(0, Entries)];
        Array.ForEach(keys, key => map.Add($"{key}"));
        new Random(1).Shuffle(keys);
        Queue<int> leaving = new(keys[..(Entries / 2)]);
        HashSet<string> seen = [];
        foreach (string value in map.Walk())
        {
            if (seen.Add(value) && seen.Count % 2 == 0 && leaving.TryDequeue(out int key))
            {
                map.Remove(key);
                map.Add($"{key + Entries}");
                Assert.False(map.TryGetValue(key, out _));
            }
        }

        Assert.Equal((Entries, Entries), (map.Count, map.Values.Count()));
        Assert.All(keys[(Entries / 2)..], key =>
        {
            Assert.True(seen.Contains($"{key}") && map.TryGetValue(key, out string? found) && found == $"{key}");
            Assert.Throws<InvalidOperationException>(() => map.Add($"{key}"));
        });
    }

    [Fact]
    public void Memory_is_given_back_once_after_many_locks_have_gone()
    {
        MemoryReturn memory = new();
        long[] entries = [50_000, 0, 500_000, 50_000, 0];
        var due = entries.Select(count => Enumerable.Range(0, 100).Select(_ => memory.Next(count)).ToList()).ToList();

        Assert.All(due[..^1].SelectMany(checks => checks), each => Assert.Null(each));
        Assert.Equal([false, true, true], due[^1].Where(each => each?.Generation == 2).Select(each => each!.Value.Compacts));
        Assert.Equal(GCCollectionMode.Aggressive, due[^1].FindLast(each => each is not null)?.Mode);
        Assert.Null(due[^1][^1]);
    }

    // Through a join, a death, the releases and the expiry. Beside the core's own count it measures what each input changed.
    private static long MostWork(int locks, RecoveryMutations mutant)
    {
        LockSpaceDriver space = new(MasteringPolicy.Directory);
        space.Options = space.Options with { SliceSize = Slice, BatchSize = 4, LocksAtHand = 50, RecoveryMutations = mutant };
        space.Add(1, 1);
        space.Add(2, 2);
        space.Started();
        long most = 0;
        Dictionary<LockSpaceCore, LockSpaceCounters> before = [];
        space.AfterInput = core =>
        {
            (LockSpaceCounters was, LockSpaceCounters now) = (before.GetValueOrDefault(core), core.Counters);
            long[] work =
            [
                most, core.Visited, core.Effects.Messages.Count,
                now.MasteredLocks - was.MasteredLocks, now.MasteredResources - was.MasteredResources,
            ];
            (most, before[core]) = (work.Max(Math.Abs), now);
        };

        List<LockId> held = [];
        for (int each = 0; each < locks; each++)
        {
            ulong master = 1 + ((ulong)each % 2);
            held.Add(space.Request(master, $"r{each}", LockMode.PR));
            space.DeliverAll();
            held.Add(space.Request(3 - master, $"r{each}", LockMode.PR));
            space.DeliverAll();
        }

        space.Add(3, 3);
        space.StartAll(2);
        space.FinishWork();
        space.Kill(2);
        space.StartAll(3);
        space.FinishWork();
        Assert.Equal(locks, space.Members.Sum(member => space[member].Counters.MasteredLocks));
        held.FindAll(id => id.Owner.Value == 1).ForEach(id => space.Unlock(id));
        space.FinishWork();
        space.Tick(space.Options.AcknowledgeAfter);
        space.FinishWork();
        space.Tick(space.Options.IdleResource);
        space.FinishWork();
        Assert.Equal(0, space.Members.Sum(member => space[member].EntryCount));
        return most;
    }
}
