using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Tests.Support.Guests;

/// <summary>A process in a guest that holds an exclusive lock, or waits for it.</summary>
/// <remarks>A lock is named by the arguments of <see cref="Locker"/>, such as <c>fcntl /mnt/gfs2/file 0 10</c>.</remarks>
public sealed class GuestLock
{
    private readonly Guest _guest;
    private readonly string _name;
    private readonly GuestJob _job;

    private GuestLock(Guest guest, string name) =>
        (_guest, _name, _job) = (guest, name, guest.Start($"exec {Locker.Program} hold {name}"));

    /// <summary>Whether it was granted.</summary>
    public bool IsGranted => _job.Output.Contains("held", StringComparison.Ordinal);

    /// <summary>Whether it has neither been answered nor exited.</summary>
    public bool IsWaiting => !IsGranted && !_job.Completion.IsCompleted;

    private string ProcessId => _job.Output.Split(' ', '\n')[1];

    /// <summary>Takes a lock.</summary>
    public static async Task<GuestLock> HoldAsync(Guest guest, string name, CancellationToken cancellation)
    {
        GuestLock holder = new(guest, name);
        await holder.GrantedAsync(cancellation);
        return holder;
    }

    /// <summary>Asks for a lock that is held elsewhere; returns when the process sleeps in the kernel.</summary>
    /// <exception cref="BrokenPromiseException">It was granted.</exception>
    public static async Task<GuestLock> QueueAsync(Guest guest, string name, CancellationToken cancellation)
    {
        GuestLock waiter = new(guest, name);
        await waiter._job.WaitForOutputAsync("\n", cancellation);

        // The system calls read (libdlm), fcntl and flock; or pause, after a grant.
        await guest.RunAsync(
            $"until grep -qE '^(0|72|73|34) ' /proc/{waiter.ProcessId}/syscall; do sleep 0.1; done", cancellation);
        Promise.Kept(!waiter.IsGranted, $"{waiter} was granted beside its holder");
        return waiter;
    }

    /// <summary>Asks without waiting, and releases what it gets.</summary>
    /// <returns><c>held</c> or <c>busy</c>; for fcntl, <c>busy START LENGTH</c> of the lock in the way.</returns>
    public static async Task<string> TryAsync(Guest guest, string name, CancellationToken cancellation) =>
        (await guest.RunAsync($"{Locker.Program} try {name}", cancellation)).Trim();

    /// <summary>Returns within a few milliseconds of the grant.</summary>
    public Task GrantedAsync(CancellationToken cancellation) => _job.WaitForOutputAsync("held", cancellation, GuestWait.Deadline);

    /// <summary>Ends the wait with a signal that the process survives, so that its file stays open.</summary>
    public async Task InterruptAsync(CancellationToken cancellation)
    {
        await _guest.RunAsync($"kill -USR1 {ProcessId}", cancellation);
        await _job.WaitForOutputAsync("interrupted", cancellation);
    }

    /// <summary>Kills the process, which never unlocks: the kernel cleans up after it.</summary>
    public async Task KillAsync(CancellationToken cancellation)
    {
        _job.Signal("KILL");
        await GuestWait.UntilAsync(() => _job.Completion.IsCompleted, () => $"the end of the process with {this}", cancellation);
    }

    /// <inheritdoc/>
    public override string ToString() => $"'{_name}' on {_guest.Name}";
}
