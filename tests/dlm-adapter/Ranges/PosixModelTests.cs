using Cluster.Locks.Contract;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>POSIX locks against an array with one cell for each owner and byte.</summary>
public sealed class PosixModelTests
{
    // The last cell stands for all bytes from there to the end.
    private const int Cells = 16;

    [Fact]
    public void Changes_split_and_merge_as_the_array_says()
    {
        Random random = new(1);
        bool?[] cells = new bool?[Cells];
        List<PosixLock> held = [];
        for (int step = 0; step < 5000; step++)
        {
            (int first, int last) = RandomCells(random);
            bool? kind = RandomKind(random);
            bool weakens = cells[first..(last + 1)].Any(cell => cell is not null && kind != true && cell != kind);
            LockRange range = RangeOf(first, last);
            PosixChange change = PosixChange.Plan(
                held, range, kind is { } exclusive ? new PosixLock("f", 0, exclusive, range) : null);
            held.RemoveRange(change.At, change.Count);
            held.InsertRange(change.At, change.Parts);
            cells.AsSpan(first..(last + 1)).Fill(kind);

            Assert.Equal(LocksOf(cells, owner: 0), held);
            Assert.Equal(weakens, change.Weakens);
        }
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public Task Owners_on_two_nodes_get_the_answers_of_the_array(string manager) => WalkAsync(manager, seed: 1, steps: 200);

    [Tier(Tier.Full)]
    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public Task Owners_get_the_answers_of_the_array_for_longer(string manager) => WalkAsync(manager, seed: 2, steps: 5000);

    private static async Task WalkAsync(string manager, int seed, int steps)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 2);
        await using PosixLocks even = new(cluster[0]), odd = new(cluster[1]);
        bool?[][] cells = [new bool?[Cells], new bool?[Cells], new bool?[Cells]];
        Random random = new(seed);
        for (int step = 0; step < steps; step++)
        {
            int owner = random.Next(cells.Length);
            PosixLocks locks = owner % 2 == 0 ? even : odd;
            (int first, int last) = RandomCells(random);
            LockRange range = RangeOf(first, last);
            if (RandomKind(random) is not { } exclusive)
            {
                await locks.UnlockAsync("f", (ulong)owner, range);
                cells[owner].AsSpan(first..(last + 1)).Clear();
            }
            else
            {
                PosixLock wanted = new("f", (ulong)owner, exclusive, range, Process: owner);
                PosixLock[] inWay =
                [
                    .. cells.SelectMany(LocksOf).Where(other =>
                        other.Owner != wanted.Owner && other.Range.Overlaps(range) && (exclusive || other.IsExclusive)),
                ];
                LockConflict? conflict = await locks.TestAsync(wanted);
                Assert.True(
                    conflict is null ? inWay.Length == 0 : inWay.Any(other => Names(conflict, other)), $"{step}: {conflict}");
                Assert.Equal(inWay.Length == 0, await locks.TryLockAsync(wanted));
                if (inWay.Length == 0)
                {
                    cells[owner].AsSpan(first..(last + 1)).Fill(exclusive);
                }
            }

            Assert.Equal(cells.SelectMany(LocksOf), even.ListHeld().Concat(odd.ListHeld()).OrderBy(each => each.Owner));
        }

        // One range lock for each POSIX lock: none has leaked.
        Assert.Equal(even.ListHeld().Count, (await cluster[0].GetStatusAsync()).Counters.Held);
        Assert.Equal(odd.ListHeld().Count, (await cluster[1].GetStatusAsync()).Counters.Held);

        bool Names(LockConflict conflict, PosixLock held) =>
            (conflict.Mode == LockMode.EX, conflict.Range, conflict.Node)
                == (held.IsExclusive, held.Range, cluster.NodeOf((int)held.Owner % 2).Id)
            && conflict.Process == (held.Process == 0 ? Environment.ProcessId : held.Process);
    }

    private static (int First, int Last) RandomCells(Random random)
    {
        int first = random.Next(Cells);
        return (first, Math.Min(Cells - 1, first + random.Next(6)));
    }

    private static bool? RandomKind(Random random) => random.Next(3) switch { 0 => null, 1 => false, _ => true };

    private static LockRange RangeOf(int first, int last) => new((ulong)first, last == Cells - 1 ? ulong.MaxValue : (ulong)last);

    private static IEnumerable<PosixLock> LocksOf(bool?[] cells, int owner)
    {
        for (int first = 0, last = 0; last < Cells; last++)
        {
            if (last + 1 == Cells || cells[last + 1] != cells[first])
            {
                if (cells[first] is { } exclusive)
                {
                    yield return new PosixLock("f", (ulong)owner, exclusive, RangeOf(first, last), Process: owner);
                }

                first = last + 1;
            }
        }
    }
}
