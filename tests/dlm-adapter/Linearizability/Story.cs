using Cluster.Linearizability.Locks;
using Cluster.Locks;
using Cluster.Membership;
using ValueBlock = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Linearizability.Tests;

/// <summary>A history written by hand; times are in milliseconds.</summary>
internal sealed class Story : List<Operation<GuardedCall>>
{
    public static FencingToken Token(ulong counter) => FencingToken.Compose(new Generation(1), counter);

    public Story Lock(double called, double? answered, int number, LockMode mode, ulong token = 0, ValueBlock? returned = null) =>
        Add(called, answered, number, new LockCall(LockAction.Lock, number, mode, TokenOrNone(token)) { Returned = returned });

    public Story Convert(
        double called,
        double? answered,
        int number,
        LockMode mode,
        ulong token = 0,
        string? given = null,
        ValueBlock? returned = null)
    {
        LockCall call = new(LockAction.Convert, number, mode, TokenOrNone(token));
        return Add(called, answered, number, call with { Given = given, Returned = returned });
    }

    public Story Unlock(double called, double? answered, int number, string? given = null, bool invalidates = false) =>
        Add(called, answered, number, new LockCall(LockAction.Unlock, number) { Given = given, Invalidates = invalidates });

    public Story Lose(double called, int number) => Add(called, null, number, new LockCall(LockAction.Lose, number));

    public Story Rebuild(double called) => Add(called, null, 0, new LockCall(LockAction.Rebuild, 0));

    public Story Read(double called, double? answered, int number, long? value) =>
        Add(called, answered, number, new GuardedCall.Read(number, value));

    public Story Write(double called, double? answered, int number, long value) =>
        Add(called, answered, number, new GuardedCall.Write(number, value));

    /// <summary>Whether it could have happened. Decided for certain: a story is short.</summary>
    public bool IsPossible()
    {
        Verdict verdict = Check().Verdict;
        Assert.NotEqual(Verdict.Unknown, verdict);
        return verdict == Verdict.Linearizable;
    }

    public CheckResult<GuardedCall> Check() => LinearizabilityChecker.Check(new GuardedRegister(), this);

    private static FencingToken TokenOrNone(ulong counter) => counter == 0 ? FencingToken.None : Token(counter);

    private Story Add(double called, double? answered, int client, LockCall call) =>
        Add(called, answered, client, new GuardedCall.OfLock(call));

    // Each lock has a client of its own.
    private Story Add(double called, double? answered, int client, GuardedCall call)
    {
        Add(new Operation<GuardedCall>(
            "r", client, TimeSpan.FromMilliseconds(called), answered is { } at ? TimeSpan.FromMilliseconds(at) : null, call));
        return this;
    }
}
