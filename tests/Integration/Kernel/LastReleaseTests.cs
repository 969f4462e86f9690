using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

[Tier(Tier.Full)]
[Collection(nameof(SharedGuests))]
public sealed class LastReleaseTests(SharedGuests shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>A file system would need its peers before it came to the release, so this is a bare lock space.</summary>
    [Fact]
    public Task The_last_release_does_not_wait_three_minutes_for_a_failed_peer() => shared.RunAsync(
        async (_, n1, _, n3) =>
        {
            await Task.WhenAll(n1.RunAsync("dlm_tool join last", Cancellation), n3.RunAsync("dlm_tool join last", Cancellation));
            await Task.WhenAll(RunningGuests.Volumes.Select(volume => volume.UnmountAsync(n1, Cancellation)));

            n3.Power.Hang();

            await n1.RunAsync("dlm_tool leave last; test ! -e /sys/kernel/dlm/last; test $SECONDS -lt 90", Cancellation);
            await GuestWait.UntilAsync(() => !n3.Power.IsOn, () => "the fencing of n3", Cancellation);
            await Volume.Gfs2.MountAsync(n1, Cancellation);
        },
        "n3");
}
