using Cluster.Kernel.Tests;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Failover.Tests;

public sealed class InterruptedCreateTests
{
    private const string Leak = """
        Found invalid inode at block 37883 (0x93fb)
        Block 37883 (0x93fb) was 'inode', should be free.
        The bitmap inconsistency was ignored.
        Block 37883 (0x93fb) bitmap says 3 (inode) but FSCK saw 0 (free)
        Bitmap at block 37883 (0x93fb) left inconsistent
        RG #37410 (0x9222) free count inconsistent: is 14717 should be 14718
        RG #37410 (0x9222) Inode count inconsistent: is 373 should be 372
        Resource group counts left inconsistent

        """;

    [Fact]
    public void Only_the_leak_is_taken_out()
    {
        Assert.Equal(new ProcessResult(0, "", ""), InterruptedCreates.Without(new(4, "", Leak), 1));
        Assert.Equal(new ProcessResult(4, "", "More\n"), InterruptedCreates.Without(new(4, "", Leak + "More\n"), 1));
    }

    [Fact]
    public void Leaks_in_several_resource_groups_add_up()
    {
        string[] one = Leak.Split('\n');
        string[] other = Leak.Replace("37883", "60001", StringComparison.Ordinal).Split('\n');
        ProcessResult fsck = new(4, "", string.Join('\n', [.. one[..3], .. other[..3], .. one[3..^1], .. other[3..]]));

        Assert.Equal("", InterruptedCreates.Without(fsck, 2).Error);
        Assert.Equal(fsck, InterruptedCreates.Without(fsck, 1));
    }

    [Theory]
    [InlineData("Found", "Found", 0)]
    [InlineData("14718", "14719", 1)]
    [InlineData("372", "371", 1)]
    [InlineData("should be free", "should be data", 1)]
    [InlineData("ignored.\n", "ignored.\nDirectory entry 'a' referencing inode 37883 (0x93fb) is invalid\n", 1)]
    public void A_finding_that_no_interrupted_create_explains_stays(string text, string other, int most)
    {
        ProcessResult fsck = new(4, "", Leak.Replace(text, other, StringComparison.Ordinal));
        Assert.Equal(fsck, InterruptedCreates.Without(fsck, most));
    }

    /// <summary>None of our programs runs, and no node outlives the crash, so no lock passes on.</summary>
    [Tier(Tier.Full)]
    [Fact]
    public async Task A_crash_under_corosync_leaks_the_block_too()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        (string kernel, Volume volume) = (KernelSettings.Kernels[0], Volume.Gfs2);
        await using RunningGuests running = await RunningGuests.StartAsync([kernel, kernel], withDaemons: false);
        await running.WithLogsAsync(async () =>
        {
            (Guest writer, Guest other) = (running.Guests[0], running.Guests[1]);
            await new CorosyncStack(running.Cluster).StartAsync(running.Guests, cancellation);
            await volume.FormatAsync(writer, cancellation);
            await volume.MountAsync(other, cancellation);
            await volume.MountAsync(writer, cancellation);

            // The locks of the folder and its resource group are cached, so the first wait is for a new inode's lock.
            await writer.RunAsync(
                $"""
                cd {volume.Folder}; mkdir new; touch new/first synced; sync
                for end in sport dport; do ip rule add to {other.Address} ipproto 6 $end 21064 blackhole; done
                (for n in $(seq 100); do : > new/$n; done) &> /dev/null &
                until grep -q gfs2_glock_wait /proc/$!/stack && sleep 2 && grep -q gfs2_glock_wait /proc/$!/stack; do :; done
                echo commits the journal > synced; sync synced
                """,
                cancellation);
            writer.Power.Off();
            other.Power.Off();

            await running.BootAsync(writer);
            await writer.RunAsync(
                $"modprobe gfs2; mkdir -p /mnt; mount -t gfs2 -o lockproto=lock_nolock {volume.Device} /mnt; umount /mnt",
                cancellation);
            ProcessResult fsck = await writer.TryRunAsync($"fsck.gfs2 -f -n {volume.Device}", cancellation);

            TestContext.Current.TestOutputHelper?.WriteLine(fsck.Error);
            Assert.False(Gfs2Check.IsClean(fsck), $"{fsck}");
            Assert.True(Gfs2Check.IsClean(InterruptedCreates.Without(fsck, 1)), $"{fsck}");
        });
    }
}
