using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>A machine that still runs corosync and dlm_controld.</summary>
[Tier(Tier.Full)]
public class CorosyncTests
{
    [Fact]
    public async Task The_controller_refuses_to_start_beside_dlm_controld_and_disturbs_nothing()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await using RunningGuests running = await RunningGuests.StartAsync([KernelSettings.Kernels[0]], withDaemons: false);
        await running.WithLogsAsync(async () =>
        {
            Guest guest = running.Guests[0];
            await new CorosyncStack(running.Cluster).StartAsync([guest], cancellation);
            await Volume.Gfs2.FormatAsync(guest, cancellation);
            await Volume.Gfs2.MountAsync(guest, cancellation);

            ProcessResult refused = await guest.TryRunAsync("cluster-dlmd 2>&1", cancellation);

            Assert.True(refused.ExitCode == 2 && refused.Output.Contains("dlm_controld", StringComparison.Ordinal), $"{refused}");
            Assert.Equal("held", await GuestLock.TryAsync(guest, $"fcntl {Volume.Gfs2.Folder}/file", cancellation));
        });
    }
}
