using System.Diagnostics;

namespace Cluster.Tests.Support.Guests;

/// <summary>Waits as <see cref="Eventually"/> does, for as long as emulated guests need and without loading their CPUs.</summary>
public static class GuestWait
{
    /// <summary>Enough for a boot and a recovery on a busy machine.</summary>
    public static TimeSpan Deadline { get; } = TimeSpan.FromMinutes(4);

    /// <summary>Returns when <paramref name="condition"/> holds; passes on what it throws.</summary>
    /// <exception cref="WaitTimeoutException">It did not hold within <see cref="Deadline"/>.</exception>
    public static Task UntilAsync(Func<Task<bool>> condition, Func<string> what, CancellationToken cancellation) =>
        UntilAsync(condition, what, Deadline, cancellation);

    /// <summary>The same, with another deadline.</summary>
    public static async Task UntilAsync(
        Func<Task<bool>> condition, Func<string> what, TimeSpan deadline, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(started) > deadline)
            {
                throw new WaitTimeoutException($"Waited {deadline.TotalSeconds} s in vain for: {what()}.");
            }

            await Task.Delay(250, cancellation);
        }
    }

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}}, Func{string}, CancellationToken)"/>
    public static Task UntilAsync(Func<bool> condition, Func<string> what, CancellationToken cancellation) =>
        UntilAsync(() => Task.FromResult(condition()), what, cancellation);
}
