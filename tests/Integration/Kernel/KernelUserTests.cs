using Cluster.Api.Contract;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>The users of the kernel's lock manager, with Debian's tools as they are.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedGuests))]
public class KernelUserTests(SharedGuests shared)
{
    // The guests run no udevd, so the tools make their device nodes themselves.
    private const string LvmConfiguration = """
        global { use_lvmlockd = 1 }
        activation { udev_sync = 0 udev_rules = 0 monitoring = 0 }
        devices { obtain_device_list_from_udev = 0 filter = [ "a|^/dev/shared2$|", "r|.*|" ] }
        """;

    private const string Mdadm = "MDADM_NO_UDEV=1 mdadm";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public Task Programs_that_link_libdlm_exclude_each_other() => shared.RunAsync(async (running, n1, n2, n3) =>
    {
        const string Space = "Mixed_Case";
        await OnEachAsync(running.Guests, $"dlm_tool join {Space}");
        GuestLock holder = await GuestLock.HoldAsync(n1, $"dlm {Space}", Cancellation);

        Assert.Equal("busy", await GuestLock.TryAsync(n3, $"dlm {Space}", Cancellation));
        GuestLock waiter = await GuestLock.QueueAsync(n2, $"dlm {Space}", Cancellation);
        await n3.RunAsync($"dlm_tool leave {Space}", Cancellation);
        Assert.True(waiter.IsWaiting);
        await holder.KillAsync(Cancellation);
        await waiter.GrantedAsync(Cancellation);

        await waiter.KillAsync(Cancellation);
        await OnEachAsync([n1, n2], $"dlm_tool leave {Space}; [ ! -e /sys/kernel/dlm/{Space} ]");
    });

    [Fact]
    public Task Lvmlockd_guards_a_shared_volume_group() => shared.RunAsync(async (_, n1, n2, _) =>
    {
        await OnEachAsync([n1, n2], $"mkdir -p /run/lvm /run/lock; echo '{LvmConfiguration}' >/etc/lvm/lvm.conf");
        GuestJob[] daemons = [.. new[] { n1, n2 }.Select(guest => guest.Start("exec lvmlockd --foreground --gl-type dlm"))];
        await OnEachAsync([n1, n2], "modprobe dm-mod; until [ -S /run/lvm/lvmlockd.socket ]; do sleep 0.2; done");
        await n1.RunAsync("vgcreate --shared pool /dev/shared2; lvcreate --activate ey -n disk -L 16m pool", Cancellation);
        await n2.RunAsync("vgchange --lock-start", Cancellation);

        ProcessResult refused = await n2.TryRunAsync("lvchange --activate ey pool/disk", Cancellation);
        Assert.Contains("LV locked by other host", refused.Error, StringComparison.Ordinal);

        await n1.RunAsync("lvchange --activate n pool/disk", Cancellation);
        await OnEachAsync([n1, n2], "lvchange --activate sy pool/disk");
        await AssertSharedAsync(n1, n2, "/dev/pool/disk");

        await OnEachAsync(
            [n1, n2],
            """
            vgchange --activate n pool; vgchange --lock-stop pool; lvmlockctl --stop-lockspaces
            while compgen -G '/sys/kernel/dlm/lvm_*'; do sleep 0.2; done
            """);
        Array.ForEach(daemons, daemon => daemon.Signal());
    });

    [Fact]
    public Task A_clustered_md_array_spreads_the_failure_of_a_disk() => shared.RunAsync(async (_, n1, n2, _) =>
    {
        const string Disks = "$(readlink -f /dev/shared3 /dev/shared4)";
        await OnEachAsync([n1, n2], "modprobe -a raid1 md-cluster");
        await n1.RunAsync(
            $"{Mdadm} --create /dev/md0 --run --bitmap=clustered --level=1 --raid-devices=2 --assume-clean {Disks}",
            Cancellation);
        await n2.RunAsync($"{Mdadm} --assemble /dev/md0 {Disks}", Cancellation);

        Assert.Matches($@"Cluster Name : {GuestCluster.Name}\s", await n2.RunAsync($"{Mdadm} --detail /dev/md0", Cancellation));
        await AssertSharedAsync(n1, n2, "/dev/md0");

        // The message travels in a lock's value block.
        await n1.RunAsync($"{Mdadm} /dev/md0 --fail $(readlink -f /dev/shared4)", Cancellation);
        await n2.RunAsync("until grep -qx 1 /sys/block/md0/md/degraded; do sleep 0.2; done", Cancellation);
        await AssertSharedAsync(n2, n1, "/dev/md0");

        await n2.RunAsync($"{Mdadm} --stop /dev/md0", Cancellation);
        await n1.RunAsync($"{Mdadm} --stop /dev/md0", Cancellation);
    });

    [Fact]
    public Task The_tools_of_ocfs2_change_a_volume_only_while_no_node_has_it_mounted() =>
        shared.RunAsync(async (_, n1, n2, n3) =>
        {
            Volume volume = Volume.Ocfs2;
            string cluster = await n1.RunAsync("o2cluster --show-running", Cancellation);
            Assert.StartsWith($"pcmk,{GuestCluster.Name}", cluster, StringComparison.Ordinal);

            await volume.UnmountAsync(n1, Cancellation);
            ProcessResult refused = await n1.TryRunAsync($"fsck.ocfs2 -fy {volume.Device}", Cancellation);

            // The kernel keeps the tool out of the mounts' lock space, whose value blocks have another size.
            Assert.NotEqual(0, refused.ExitCode);
            Assert.Contains("while initializing the DLM", refused.Error, StringComparison.Ordinal);

            await Task.WhenAll(volume.UnmountAsync(n2, Cancellation), volume.UnmountAsync(n3, Cancellation));
            await n1.RunAsync($"fsck.ocfs2 -fy {volume.Device}", Cancellation);
            await n2.RunAsync($"tunefs.ocfs2 -L relabelled {volume.Device}", Cancellation);
            Assert.Equal("relabelled", await n3.RunAsync($"tunefs.ocfs2 -Q %V {volume.Device}", Cancellation));
        });

    [Fact]
    public Task A_gfs2_that_withdraws_leaves_its_lock_space_and_the_other_goes_on() => shared.RunAsync(
        async (running, n1, n2, _) =>
        {
            Volume volume = await WithdrawAsync(n2, n1, "withdrawing");

            Assert.Equal("before\nafter\n", await AppendAsync(n1, volume));
            await volume.UnmountAsync(n1, Cancellation);

            // In Linux 6.1.195, unmounting a withdrawn GFS2 waits ten minutes for unlocks in the lock space that it has left.
            await FenceAsync(running, n2);
        },
        fenced: "n2");

    [Fact]
    public Task An_older_kernel_waits_for_the_fence_of_a_node_that_withdraws_with_a_dirty_journal()
    {
        Assert.SkipUnless(KernelSettings.Kernels is [not "7.3", .., "7.3"], "CLUSTER_KERNELS does not mix 7.3 with an older one");
        return shared.RunAsync(
            async (running, n1, _, n3) =>
            {
                Volume volume = await WithdrawAsync(n3, n1, "dirty");

                Task<string> appended = AppendAsync(n1, volume);
                await Task.Delay(TimeSpan.FromSeconds(5), Cancellation);
                Assert.False(appended.IsCompleted, "n1 used the file before it could replay the journal");
                await FenceAsync(running, n3);

                Assert.Equal("before\nafter\n", await appended);
                await volume.UnmountAsync(n1, Cancellation);
            },
            fenced: "n3");
    }

    private static async Task<Volume> WithdrawAsync(Guest leaver, Guest other, string lockSpace)
    {
        Volume volume = new("gfs2", 5, lockSpace);
        string controls = $"/sys/fs/gfs2/{GuestCluster.Name}:{lockSpace}";
        await volume.FormatAsync(other, Cancellation);
        await Task.WhenAll(volume.MountAsync(other, Cancellation), volume.MountAsync(leaver, Cancellation));
        await leaver.RunAsync($"echo before | dd of={volume.Folder}/file conv=fsync", Cancellation);

        // The first write stands for gfs2-utils' udev rule. From Linux 6.19 on, the second returns before the withdraw is done.
        await leaver.RunAsync($"echo 1 >{controls}/lock_module/withdraw; echo 1 >{controls}/withdraw", Cancellation);
        await leaver.RunAsync($"while [ -e /sys/kernel/dlm/{lockSpace} ]; do sleep 0.2; done", Cancellation);
        return volume;
    }

    private static Task<string> AppendAsync(Guest guest, Volume volume) =>
        guest.RunAsync($"file={volume.Folder}/file; flock $file echo after >>$file; cat $file", Cancellation);

    private static async Task FenceAsync(RunningGuests running, Guest guest)
    {
        guest.Power.Kill();
        await running.UntilAsync(
            $"{guest.Name} is fenced",
            running.Guests[0],
            seen => seen.Nodes.Single(node => node.Name == guest.Name).State == NodeState.Fenced);
    }

    private static Task<string[]> OnEachAsync(IEnumerable<Guest> guests, string script) =>
        Task.WhenAll(guests.Select(guest => guest.RunAsync(script, Cancellation)));

    private static async Task AssertSharedAsync(Guest writer, Guest reader, string device)
    {
        string text = $"written by {writer.Name}";
        await writer.RunAsync($"printf '%-4096s' '{text}' | dd of={device} bs=4096 iflag=fullblock oflag=direct", Cancellation);
        Assert.Equal(text, (await reader.RunAsync($"dd if={device} bs=4096 count=1 iflag=direct", Cancellation)).TrimEnd());
    }
}
