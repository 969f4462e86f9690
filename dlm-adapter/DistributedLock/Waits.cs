using System.Diagnostics;
using Cluster.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>DistributedLock's rules for timeouts, and its four forms of each acquisition.</summary>
internal static class Waits
{
    /// <summary>Whole milliseconds; null is infinite. Asynchronous methods call it before they return a task.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is out of the range of <see cref="Task.Wait(TimeSpan)"/>.</exception>
    public static TimeSpan Checked(TimeSpan? timeout)
    {
        long milliseconds = timeout is { } given ? (long)given.TotalMilliseconds : Timeout.Infinite;
        return milliseconds is >= Timeout.Infinite and <= int.MaxValue
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw new ArgumentOutOfRangeException(nameof(timeout), timeout, "a timeout is 0 to 24 days, or InfiniteTimeSpan");
    }

    /// <summary>What is left of a timeout; zero if nothing is.</summary>
    public static TimeSpan Left(TimeSpan timeout, long started) => timeout == Timeout.InfiniteTimeSpan
        ? timeout
        : TimeSpan.FromTicks(Math.Max(0, (timeout - Stopwatch.GetElapsedTime(started)).Ticks));

    public static async ValueTask<T?> OrNull<T>(this ValueTask<FencedHandle?> attempt)
        where T : class => await attempt.On(Lanes.Callers) as T;

    public static async ValueTask<T> OrThrow<T>(this ValueTask<T?> attempt, string name)
        where T : class => await attempt.On(Lanes.Callers) ?? throw TimedOut(name);

    public static TimeoutException TimedOut(string name) => new($"'{name}' was not acquired within the timeout");

    public static T Block<T>(this ValueTask<T> task) => task.AsTask().GetAwaiter().GetResult();

    public static void Block(this ValueTask task) => task.AsTask().GetAwaiter().GetResult();
}
