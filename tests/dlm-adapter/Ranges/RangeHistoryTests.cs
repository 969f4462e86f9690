using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>Histories of range locks, checked against their sequential specification.</summary>
public sealed class RangeHistoryTests
{
    private readonly ConcurrentQueue<Operation<LockCall>> _history = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _locks;

    [Theory]
    [InlineData(10, 2, false, Verdict.Linearizable)]
    [InlineData(9, 2, false, Verdict.NotLinearizable)]
    [InlineData(9, 2, true, Verdict.Linearizable)]
    [InlineData(10, 1, true, Verdict.Linearizable)]
    [InlineData(9, 1, true, Verdict.NotLinearizable)]
    public void Modes_and_tokens_count_where_ranges_overlap(ulong first, ulong token, bool isReleased, Verdict expected)
    {
        LockCall[] calls =
        [
            new(LockAction.Lock, 1, LockMode.EX, new FencingToken(1)) { Range = new LockRange(0, 9) },
            isReleased ? new(LockAction.Unlock, 1) : new(LockAction.Rebuild, 0),
            new(LockAction.Lock, 2, LockMode.EX, new FencingToken(token)) { Range = new LockRange(first, 20) },
        ];
        IEnumerable<Operation<LockCall>> history = calls.Select((call, index) =>
            new Operation<LockCall>("f", 1, TimeSpan.FromSeconds(2 * index), TimeSpan.FromSeconds((2 * index) + 1), call));

        Assert.Equal(expected, LinearizabilityChecker.Check(new RangeSpecification(), history).Verdict);
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task Concurrent_users_are_served_as_if_in_one_order(string manager)
    {
        const int Users = 6, Rounds = 60;
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 3);
        IEnumerable<Task> users = Enumerable.Range(0, Users)
            .Select(user => Task.Run(() => UseAsync(cluster[user % 3], user, Rounds)));
        await Eventually.Ends(Task.WhenAll(users), "the users to finish");

        CheckResult<LockCall> result = LinearizabilityChecker.Check(new RangeSpecification(), _history);
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
        Assert.Equal(2 * Users * Rounds, _history.Count);
    }

    private async Task UseAsync(ILockSpace space, int user, int rounds)
    {
        Random random = new(user);
        for (int round = 0; round < rounds; round++)
        {
            ulong first = (ulong)random.Next(12);
            LockRequestOptions options = new()
            {
                Range = random.Next(10) == 0 ? null : new LockRange(first, first + (ulong)random.Next(4)),
                Grow = random.Next(4) == 0,
            };
            int number = Interlocked.Increment(ref _locks);
            TimeSpan called = _clock.Elapsed;
            HeldLock held = await space.LockAsync("f", random.Next(3) == 0 ? LockMode.PR : LockMode.EX, options);
            Record(user, called, new LockCall(LockAction.Lock, number, held.Mode, held.Token) { Range = held.Range });
            await Task.Yield();
            called = _clock.Elapsed;
            await held.UnlockAsync();
            Record(user, called, new LockCall(LockAction.Unlock, number));
        }
    }

    private void Record(int user, TimeSpan called, LockCall call) =>
        _history.Enqueue(new Operation<LockCall>("f", user, called, _clock.Elapsed, call));
}
