using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>One guest holds a flock and an fcntl lock on each file system, and another waits for all four.</summary>
internal sealed class Handover(Guest holder, GuestLock[] held, GuestLock[] waiters)
{
    private readonly int _holderProcesses = holder.Power.Group;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static async Task<Handover> PrepareAsync(Guest holder, Guest waiter)
    {
        string[] names =
        [
            .. RunningGuests.Volumes.SelectMany(
                _ => new[] { "flock", "fcntl" }, (volume, kind) => $"{kind} {volume.Folder}/{kind}-of-{holder.Name}"),
        ];
        GuestLock[] held = await Task.WhenAll(names.Select(name => GuestLock.HoldAsync(holder, name, Cancellation)));
        GuestLock[] waiters = await Task.WhenAll(names.Select(name => GuestLock.QueueAsync(waiter, name, Cancellation)));
        return new Handover(holder, held, waiters);
    }

    public void AssertWaiting(string when) =>
        Promise.Kept(waiters.Where(waiter => !waiter.IsWaiting).Select(waiter => $"{waiter} was answered {when}"));

    /// <summary>Waits for the grants, and checks at each that the holder's machine is gone. Call it before the fault.</summary>
    public Task AfterPowerOffAsync() => Task.WhenAll(waiters.Select(async waiter =>
    {
        await waiter.GrantedAsync(Cancellation);
        Promise.Kept(!NodeProcesses.IsAlive(_holderProcesses), $"{waiter} was granted while {holder.Name} had power");
        await waiter.KillAsync(Cancellation);
    }));

    /// <summary>Kills the holding processes, and waits for the grants.</summary>
    public Task ReleaseAsync() => Task.WhenAll(held.Zip(waiters, async (process, waiter) =>
    {
        await process.KillAsync(Cancellation);
        await waiter.GrantedAsync(Cancellation);
        await waiter.KillAsync(Cancellation);
    }));
}
