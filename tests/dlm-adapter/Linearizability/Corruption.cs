using Cluster.Linearizability.Locks;
using Cluster.Locks;
using History = System.Collections.Generic.List<
    Cluster.Linearizability.Operation<Cluster.Linearizability.Locks.GuardedCall>>;

namespace Cluster.Linearizability.Tests;

/// <summary>
/// One change to a history after which no order can explain it. Each takes the operations of one key; the proof stands beside it.
/// The answer is the changed history, or null when there is no place for the change.
/// </summary>
internal static class Corruption
{
    private static readonly TimeSpan s_moment = TimeSpan.FromMicroseconds(1);

    public static readonly IReadOnlyDictionary<string, Func<History, Random, History?>> All =
        new Dictionary<string, Func<History, Random, History?>>
        {
            ["a read of what was overwritten"] = ReadBack,
            ["a read of what was not yet written"] = ReadAhead,
            ["a token that does not grow"] = RepeatToken,
            ["a second exclusive holder"] = AddHolder,
            ["a stale value block"] = StaleValueBlock,
            ["a lock that was never granted"] = DropGrant,
        };

    // Each value is written once. Both writes were answered before the read was called, one after the other.
    private static History? ReadBack(History history, Random random) => Pick(
        random,
        from read in history
        where read.Call is GuardedCall.Read && read.Answered is not null
        from second in history
        where second.Call is GuardedCall.Write && second.Answered < read.Called
        from first in history
        where first.Call is GuardedCall.Write && first.Answered < second.Called
        select Replace(history, read, Reading(read, first)));

    // Nobody else writes that value.
    private static History? ReadAhead(History history, Random random) => Pick(
        random,
        from read in history
        where read.Call is GuardedCall.Read && read.Answered is not null
        from write in history
        where write.Call is GuardedCall.Write && write.Called > read.Answered
        select Replace(history, read, Reading(read, write)));

    private static History? RepeatToken(History history, Random random) => Pick(
        random,
        from second in history
        where IsExclusiveGrant(second)
        from first in history
        where IsExclusiveGrant(first) && first.Answered < second.Called
        select Replace(history, second, With(second, LockCallOf(second)! with { Token = LockCallOf(first)!.Token })));

    // Between the grant's answer and the call of whatever ends or changes it next, the lock is held for certain.
    private static History? AddHolder(History history, Random random) => Pick(
        random,
        from grant in history
        where IsExclusiveGrant(grant)
        let end = history
            .Where(o => o != grant && LockCallOf(o)?.Lock == LockCallOf(grant)!.Lock && o.Called >= grant.Answered)
            .Min(o => (TimeSpan?)o.Called)
        where end - grant.Answered > 2 * s_moment
        let second = grant with { Client = 99, Called = grant.Answered!.Value + s_moment, Answered = end - s_moment }
        select history.Append(With(second, new LockCall(LockAction.Lock, 999_999, LockMode.PW))).ToList());

    // Each value is written once. The first was seen, then the second, then the first again.
    private static History? StaleValueBlock(History history, Random random)
    {
        History reads =
            [.. history.Where(o => o.Answered is not null && LockCallOf(o)?.Returned is { IsValid: true, Contents.Length: > 0 })];
        return Pick(
            random,
            from third in reads
            from second in reads
            where second.Answered < third.Called
            from first in reads
            where first.Answered < second.Called && LockCallOf(first)!.Returned != LockCallOf(second)!.Returned
            select Replace(history, third, With(third, LockCallOf(third)! with { Returned = LockCallOf(first)!.Returned })));
    }

    // Whoever goes on to use it and gets an answer uses what it does not have.
    private static History? DropGrant(History history, Random random) => Pick(
        random,
        from grant in history
        where LockCallOf(grant) is { Action: LockAction.Lock }
        let number = LockCallOf(grant)!.Lock
        where history.Exists(o => LockCallOf(o) is { Action: LockAction.Unlock } end && end.Lock == number && o.Answered is not null)
        select history.Where(o => o != grant).ToList());

    private static History? Pick(Random random, IEnumerable<History> changed)
    {
        // One of the first few is as good as any, and there are very many.
        List<History> some = [.. changed.Take(50)];
        return some.Count == 0 ? null : some[random.Next(some.Count)];
    }

    private static Operation<GuardedCall> Reading(Operation<GuardedCall> read, Operation<GuardedCall> write) =>
        read with { Call = (GuardedCall.Read)read.Call with { Value = ((GuardedCall.Write)write.Call).Value } };

    private static Operation<GuardedCall> With(Operation<GuardedCall> operation, LockCall call) =>
        operation with { Call = new GuardedCall.OfLock(call) };

    private static History Replace(
        History history, Operation<GuardedCall> old, Operation<GuardedCall> changed) =>
        [.. history.Select(o => ReferenceEquals(o, old) ? changed : o)];

    private static LockCall? LockCallOf(Operation<GuardedCall> operation) => (operation.Call as GuardedCall.OfLock)?.Call;

    private static bool IsExclusiveGrant(Operation<GuardedCall> operation) =>
        LockCallOf(operation) is { Action: LockAction.Lock or LockAction.Convert, Mode: LockMode.PW or LockMode.EX };
}
