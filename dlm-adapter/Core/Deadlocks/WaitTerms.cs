namespace Cluster.Locks.Mastering;

/// <summary>What a request or a conversion says for the case that it is part of a deadlock.</summary>
/// <param name="Owner">
/// Who asks, and does nothing else while it waits: all locks of this member with the same owner are one node of the wait-for
/// graph. Null: the lock stands for itself. For a conversion the owner is that of the lock.
/// </param>
/// <param name="Priority">Of those in a deadlock the one with the lowest is refused.</param>
/// <param name="Interval">
/// How long it waits before each search; null: <see cref="LockSpaceOptions.DeadlockInterval"/>.
/// </param>
public readonly record struct WaitTerms(string? Owner = null, int Priority = 0, TimeSpan? Interval = null)
{
    /// <summary>The longest name of an owner, in characters.</summary>
    public const int MaxOwnerLength = 128;

    /// <summary>The interval with which nobody searches.</summary>
    public static readonly TimeSpan Never = TimeSpan.FromMilliseconds(-1);

    /// <summary>The part of the resource that a new lock is to cover; null for all of it. A conversion ignores it.</summary>
    public RangeTerms? Range { get; init; }

    internal void Check()
    {
        if (Owner is { Length: 0 or > MaxOwnerLength })
        {
            throw new ArgumentException(
                $"a lock's owner has 1 to {MaxOwnerLength} characters, not {Owner.Length}; use null for none");
        }

        if (Interval is { } interval)
        {
            CheckInterval(interval);
        }
    }

    internal static void CheckInterval(TimeSpan interval)
    {
        if (interval != Never && (interval <= TimeSpan.Zero || interval > TimeSpan.FromDays(1)))
        {
            throw new ArgumentException(
                $"a deadlock interval is greater than zero and at most a day, not {interval}; an infinite one disables the search");
        }
    }
}
