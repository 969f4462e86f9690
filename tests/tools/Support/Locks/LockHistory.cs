using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;

namespace Cluster.Locks.Tests.Support;

/// <summary>
/// What the users of a lock space did and were answered in a real run, with times; and the registers that their locks guard, one
/// for each resource: plain memory, which only the locks keep right. Safe for use by many threads.
/// </summary>
public sealed partial class LockHistory
{
    private readonly ConcurrentQueue<Operation<GuardedCall>> _operations = new();
    private readonly ConcurrentDictionary<string, long[]> _registers = new(StringComparer.Ordinal);
    private readonly long _started = Stopwatch.GetTimestamp();
    private int _users;
    private int _locks;
    private long _values;

    /// <summary>How many operations have been recorded.</summary>
    public int Count => _operations.Count;

    /// <summary>The time since the recording began.</summary>
    internal TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>Somebody who uses <paramref name="space"/>, one operation at a time.</summary>
    /// <param name="space">Of either manager.</param>
    /// <param name="power">Signalled when the user's machine is off: it stops in the middle of whatever it does.</param>
    public LockUser AddUser(ILockSpace space, CancellationToken power = default) =>
        new(this, space, Interlocked.Increment(ref _users), power);

    /// <summary>Whether locks and registers behaved as if everything had happened in one order.</summary>
    public CheckResult<GuardedCall> Check() =>
        LinearizabilityChecker.Check(new GuardedRegister(), _operations.Concat(ReleasesUnderWay()));

    internal int NextLock() => Interlocked.Increment(ref _locks);

    /// <summary>A value that nobody wrote yet.</summary>
    internal long NextValue() => Interlocked.Increment(ref _values);

    internal ref long Register(string resource) => ref _registers.GetOrAdd(resource, _ => new long[1])[0];

    internal void Add(string resource, int user, TimeSpan called, TimeSpan? answered, GuardedCall call) =>
        _operations.Enqueue(new Operation<GuardedCall>(resource, user, called, answered, call));
}
