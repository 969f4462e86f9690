using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using static Cluster.Api.Cli.Tests.Enclosure;

namespace Cluster.Api.Cli.Tests;

/// <summary>The real agent Filesystem, beside mounts and processes that are not the resource's.</summary>
[Tier(Tier.Default)]
public sealed class OwnMountTests
{
    private static readonly ResourceOrder s_bind = Mount("device=/run/volume/www", "fstype=none", "options=rbind");

    [Fact]
    public Task Another_file_system_on_the_folder_is_neither_taken_for_the_resource_nor_stopped() => RunAsync(async () =>
    {
        Shell("disk; spare; mkdir volume/www; idle reader 'cd data'");
        ResourceOrder[] others =
        [
            Mount("device=/run/spare"),
            Mount("device=/dev/inactive/volume"),
            Mount("device=localhost:/export", "fstype=nfs"),
            Mount("device=cache", "fstype=tmpfs"),
            s_bind,
        ];
        foreach (ResourceOrder other in others)
        {
            Assert.Null(await ProbeAsync(other with { IsStandby = true }));
            Assert.Matches("another file system", (await ExpectAsync(Start(other), ResourceOutcome.Failed)).Detail);
            Assert.Null(await StopAsync(other));
        }

        Shell("runs reader; test -e data/lost+found");
    });

    [Fact]
    public Task A_standby_lacks_a_disk_that_is_absent_unless_an_earlier_resource_may_bring_it() => RunAsync(async () =>
    {
        Shell("spare; mkdir -p data");
        ResourceOrder absent = Mount("device=/dev/inactive/volume") with { IsStandby = true };

        Assert.True(await IsMissingAsync(absent));
        Assert.False(await IsMissingAsync(absent with { Earlier = [Agent("LVM-activate").Resource] }));
        ResourceSpec[] drbd = [new() { Agent = DrbdResources.Agent }];
        Assert.False(await IsMissingAsync(absent with { Earlier = drbd }));
        Assert.True(await IsMissingAsync(Mount("device=/dev/drbd147") with { IsStandby = true, Earlier = drbd }));
        Assert.False(await IsMissingAsync(Mount("device=/run/spare") with { IsStandby = true }));
        Assert.False(await IsMissingAsync(Mount("device=share", "fstype=virtiofs") with { IsStandby = true }));

        static async Task<bool> IsMissingAsync(ResourceOrder order) =>
            (await ExpectAsync(order, ResourceOutcome.NotRunning)).IsMissing;
    });

    [Fact]
    public Task A_mount_stays_the_resources_own_when_its_name_is_lost_or_passes_to_another_disk() => RunAsync(async () =>
    {
        // No supervisor has seen this mount yet, as after an upgrade.
        Shell("disk; spare");
        ResourceOrder named = Mount("device=/run/name");
        await ExpectAsync(named, ResourceOutcome.Success);
        Assert.Null(await StopAsync(named));

        Shell("not mountpoint data; ln -s disk name");
        await ExpectAsync(Start(named), ResourceOutcome.Success);
        Shell("ln -sf spare name");
        await ExpectAsync(named with { Action = ResourceAction.Check }, ResourceOutcome.Success);
        Assert.Null(await StopAsync(named));

        // A second path to one disk looks like a clone.
        Shell("not mountpoint data; dd if=disk of=spare conv=fsync status=none; disk");
        await ExpectAsync(named with { IsStandby = true }, ResourceOutcome.Success);
    });

    [Fact]
    public Task An_added_resource_takes_only_what_its_own_start_has_mounted() => RunAsync(async () =>
    {
        Shell("disk; spare; idle reader 'cd data'");
        ResourceOrder added = Mount("device=/run/spare") with { IsAdded = true };

        Assert.Null(await ProbeAsync(added));
        Assert.Null(await StopAsync(added));
        Shell("runs reader; test -e data/lost+found");

        // The supervisor has died during the start.
        new MountOwner(added, "/run/web.it.mount", Local).Forget();
        await ExpectAsync(added, ResourceOutcome.Success);
    });

    [Fact]
    public Task A_bind_mount_is_stopped_after_its_source_was_renamed_or_deleted() => RunAsync(async () =>
    {
        Shell("mount -t tmpfs source volume");
        string[] changes = ["mv volume/www volume/old", "rmdir volume/www"];
        foreach (string change in changes)
        {
            Shell("mkdir volume/www");
            await ExpectAsync(Start(s_bind), ResourceOutcome.Success);
            Shell(change);

            Assert.Null(await StopAsync(s_bind));

            Shell("not grep ' /run/data ' /proc/self/mountinfo");
        }
    });

    [Fact]
    public Task A_process_that_has_only_bound_a_socket_on_the_mount_is_ended() => RunAsync(async () =>
    {
        Shell("""
            disk
            listen() {
              python3 -c "import os, socket; end = socket.socket(socket.AF_UNIX); end.bind('$2'); os.unlink('$2')
            end.set_inheritable(True); os.execlp('$1', '$1', '300')" >>errors 2>&1 </dev/null &
              await runs "$1"
            }
            cp /bin/sleep bin/server; cp /bin/sleep bin/neighbour
            listen server data/socket; listen neighbour volume/socket
            """);

        Assert.Null(await StopAsync(Mount()));

        Shell("not runs server; runs neighbour; not mountpoint data");
    });

    [Fact]
    public Task A_stop_behind_a_check_that_still_hangs_has_not_used_up_its_time() => RunAsync(async () =>
    {
        var kernel = new KernelCheck(Local, TextWriter.Null);
        var release = new TaskCompletionSource<string?>();
        await kernel.RunAsync(Mount(), TimeSpan.Zero, () => release.Task.GetAwaiter().GetResult());
        ResourceOrder stop = Mount() with { Action = ResourceAction.Stop };
        var timer = new StopTimer(SupervisorMutations.None);
        timer.Start(stop.Resource);

        ResourceResult result = await new MountGuard(Local, "/run")
            .RunAsync(stop, kernel, () => throw new InvalidOperationException("the agent was called"));

        release.SetResult(null);
        Assert.NotEqual(ResourceOutcome.Success, result.Outcome);
        Assert.Equal(StopSetback.HasTimeLeft, timer.Take(stop.Action, result));
    });

    [Fact]
    public Task A_look_that_times_out_asks_the_kernel() => RunAsync(async () =>
    {
        Shell("disk");
        ResourceOrder look = Mount() with { IsLook = true, IsStandby = true };
        Shell("mkdir -p ocf/resource.d/heartbeat; echo 'sleep 300' | install /dev/stdin ocf/resource.d/heartbeat/Filesystem");
        var hanging = new ResourcePrograms("/run/ocf", new("/run"), name => name == "PATH" ? "/usr/bin:/bin" : null);

        ResourceResult result = await new ResourceRunner(hanging, "/run", TextWriter.Null)
            .RunAsync(look with { Resource = look.Resource with { CheckTimeoutMs = 100 } });

        Assert.Equal(ResourceOutcome.TimedOut, result.Outcome);
        Assert.Matches("still mounted at /run/data", result.Leftover);
    });

    [Fact]
    public Task A_disk_that_has_replaced_the_resources_fails_the_check_and_stays() => RunAsync(async () =>
    {
        Shell("disk; spare");
        var runner = new ResourceRunner(Local, "/run", TextWriter.Null);
        ResourceOrder check = Mount() with { Action = ResourceAction.Check };
        Assert.Equal(ResourceOutcome.Success, (await runner.RunAsync(check)).Outcome);

        Shell("umount data; mount spare data; idle reader 'cd data'");

        Assert.Equal(ResourceOutcome.NotRunning, (await runner.RunAsync(check)).Outcome);
        Assert.Null(await StopAsync(Mount()));
        Shell("runs reader; mountpoint data");
    });

    [Fact]
    public Task The_stop_of_a_bind_mount_ends_its_users_and_leaves_the_source_alone() => RunAsync(async () =>
    {
        Shell("mount -t tmpfs source volume; mkdir -p volume/www/sub; mount -t tmpfs sub volume/www/sub");
        await ExpectAsync(Start(s_bind), ResourceOutcome.Success);
        Shell("""
            idle neighbour 'cd volume/www'
            idle below 'cd volume/www/sub'
            idle reader 'cd data/sub'
            follower follower
            cp /bin/sleep data/program
            data/program 300 >>errors 2>&1 </dev/null &
            await runs program
            """);

        Assert.Null(await StopAsync(s_bind));

        Shell("runs neighbour; runs below; mountpoint volume/www/sub");
        Shell("not runs reader; not runs follower; not runs program; not mountpoint data");
    });

    [Fact]
    public Task A_disk_whose_name_only_begins_alike_and_an_earlier_mount_of_the_disk_stay() => RunAsync(async () =>
    {
        Shell("""
            disk; spare; umount data; mkdir other
            mknod /run/bin/lv b $(stat -Lc '%Hr %Lr' disk); mknod /run/bin/lv2 b $(stat -Lc '%Hr %Lr' spare)
            mount bin/lv volume; mount bin/lv data; mount bin/lv2 other
            idle earlier 'cd volume'; idle neighbour 'cd other'; idle reader 'cd data'
            """);

        Assert.Null(await StopAsync(Mount() with { Earlier = [Mount("directory=/run/volume").Resource] }));

        Shell("runs earlier; runs neighbour; mountpoint volume; mountpoint other; not runs reader; not mountpoint data");
    });

    [Fact]
    [Tier(Tier.Full)]
    public Task The_stop_of_a_subvolume_leaves_the_earlier_one_alone() => RunAsync(async () =>
    {
        Shell("""
            spare; mkfs.btrfs -qf --mixed spare; mount spare volume; btrfs -q subvolume create volume/logs
            idle earlier 'cd volume'
            """);
        ResourceOrder first = Mount("device=/run/spare", "fstype=btrfs", "directory=/run/volume");
        ResourceOrder logs = Mount("device=/run/spare", "fstype=btrfs", "options=subvol=logs");
        await ExpectAsync(Start(logs), ResourceOutcome.Success);
        Shell("idle reader 'cd data'");

        Assert.Null(await StopAsync(logs with { Earlier = [first.Resource] }));

        Shell("runs earlier; not runs reader; not mountpoint data");
        Assert.Matches("still mounted at /run/volume", await ProbeAsync(logs));
        Assert.Null(await StopAsync(first));
    });

    [Fact]
    public Task A_user_can_still_write_when_it_gets_SIGTERM_and_many_nested_mounts_go_at_once() => RunAsync(async () =>
    {
        Shell("""
            disk; mkdir data/tree; mount -t tmpfs tree data/tree
            mkdir data/tree/{1..9}; for copy in data/tree/*; do mount --rbind --make-rprivate data/tree "$copy"; done
            (cd data; trap 'touch /run/data/saved; exit' TERM; touch begun; while :; do sleep 1 || true; done) >>errors 2>&1 &
            await test -e data/begun
            """);

        Assert.Null(await StopAsync(Mount()));

        Shell("not mountpoint data; disk; test -e data/saved");
    });

    [Fact]
    public Task A_loop_device_over_a_file_of_the_same_path_in_another_namespace_is_not_the_resources() => RunAsync(async () =>
    {
        Shell("""
            touch volume/image
            idle guest 'mount -t tmpfs own volume; truncate -s 8M volume/image; mkfs.ext4 -q volume/image
              mount -o loop volume/image data; cd data' unshare --mount
            """);

        Assert.Null(await StopAsync(Mount("device=/run/volume/image", "options=loop")));

        Shell("runs guest");
    });

    [Fact]
    public Task A_check_costs_the_supervisor_nothing_for_another_mount() => RunAsync(async () =>
    {
        const int Mounts = 1 << 12;
        Shell("""
            disk; mount -t tmpfs --make-private tree volume; mkdir volume/{1..12}
            for copy in volume/*; do mount --rbind volume "$copy"; done
            """);
        var runner = new ResourceRunner(Local, "/run", TextWriter.Null);
        ResourceOrder check = Mount() with { Action = ResourceAction.Check };
        await runner.RunAsync(check);
        long before = GC.GetTotalAllocatedBytes(precise: true);

        Assert.Equal(ResourceOutcome.Success, (await runner.RunAsync(check)).Outcome);

        Assert.InRange(GC.GetTotalAllocatedBytes(precise: true) - before, 0, Mounts * 250);
    });

    private static ResourceOrder Start(ResourceOrder order) => order with { Action = ResourceAction.Start };

    private static ResourceOrder Mount(params string[] more) =>
        Agent("Filesystem", ["device=/run/disk", "directory=/run/data", "fstype=ext4", .. more]);
}
