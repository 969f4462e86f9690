using Cluster.Api.Supervision;
using Cluster.Tests.DevCluster;
using static Cluster.Api.Cli.Tests.Enclosure;

namespace Cluster.Api.Cli.Tests;

/// <summary>The real agent Filesystem on a loop device. In each of these situations it reports "stopped".</summary>
[Tier(Tier.Default)]
public sealed class LeftoverMountTests
{
    [Fact]
    public Task Users_that_the_agent_cannot_see_are_named_and_ended_and_bystanders_live() => RunAsync(async () =>
    {
        Shell("""
            disk
            container writer 'exec 3>/volume/file'
            container resting true
            idle copy true unshare --mount
            idle sandbox 'mount --make-private data; mount --bind data data' unshare --mount --propagation slave
            idle lazy 'cd data'
            umount --lazy data
            """);

        Assert.Matches(@"used by writer \(pid \d+\), lazy ", await ProbeAsync(Mount()));
        Shell("runs writer; runs lazy");
        Assert.Null(await StopAsync(Mount()));

        Shell("not runs writer; not runs lazy; runs resting; runs copy; runs sandbox; grep -q 'writer.*SIGKILL' log");
        Shell("not touch $(root_of resting)/volume/lost; not touch $(root_of copy)/run/data/lost");
        Shell("disk; test -e $(root_of sandbox)/run/data/file");
    });

    [Fact]
    [Tier(Tier.Full)]
    public Task A_container_that_keeps_the_hosts_mount_busy_does_not_fail_the_stop() => RunAsync(async () =>
    {
        Shell("disk; follower follower; ln -s data link");

        Assert.Null(await StopAsync(Mount("directory=/run/link")));

        Shell("not runs follower; grep -q 'used by follower' log");
    });

    [Fact]
    public Task A_namespace_that_shares_its_mounts_with_the_host_leaves_nothing_there() => RunAsync(async () =>
    {
        Shell("""
            disk
            mkdir data/sub
            idle peer 'mount --make-private data; mount -t tmpfs sub data/sub' unshare --mount --propagation unchanged
            """);

        Assert.Null(await StopAsync(Mount()));

        Shell("runs peer; not mountpoint data");
    });

    [Fact]
    public Task A_missing_command_counts_as_stopped_only_once_its_disk_is_released() => RunAsync(async () =>
    {
        string[] command = ["/run/data/app"];
        ResourceOrder app = OrderFor(new() { Start = command, Stop = command, Check = command });
        app = app with { Earlier = [Mount().Resource] };
        var runner = new ResourceRunner(Local, "/run", TextWriter.Null);
        Shell("disk; idle lazy 'cd data'; umount --lazy data");

        Assert.False((await runner.RunAsync(app with { Action = ResourceAction.Stop })).WasCalled);
        Assert.Null(await StopAsync(Mount()));

        Assert.Null(await StopAsync(app));
        Assert.False((await runner.RunAsync(app with { Action = ResourceAction.Start })).WasCalled);
        Assert.False((await runner.RunAsync(app with { Earlier = [Mount("fstype=nfs").Resource] })).WasCalled);
        Assert.False((await runner.RunAsync(app with { Earlier = [Mount("directory=/run/dat").Resource] })).WasCalled);
    });

    [Fact]
    public Task An_ordinary_stop_meets_no_leftover() => RunAsync(async () =>
    {
        Shell("disk; mount --bind data volume; idle udev 'exec 3<disk'; idle sandbox true unshare --mount --propagation slave");

        Assert.Null(await StopAsync(Mount("device=/run/data", "directory=/run/volume", "fstype=none", "options=bind")));
        Assert.Null(await StopAsync(Mount("device=localhost:/export", "directory=/run/volume", "fstype=nfs")));
        Assert.Null(await StopAsync(Mount("device=/dev/inactive/volume", "directory=/run/volume")));
        Assert.Null(await ProbeAsync(Mount("directory=/run/volume", "fstype=gfs2")));
        Assert.Null(await ProbeAsync(Mount("directory=/run/volume") with { Earlier = [Mount().Resource] }));
        Assert.Null(await ProbeAsync(Mount("directory=/run/volume") with { IsForeign = true }));
        string clone = Shell("blkid -p -o value -s UUID disk").Trim();
        Assert.Null(await ProbeAsync(Mount($"device=UUID={clone}", "directory=/run/volume") with { IsForeign = true }));
        Assert.Null(await StopAsync(Mount()));
        Shell("runs udev; runs sandbox; not grep still log");

        Shell("""
            python3 -c 'import os, time; os.open("disk", os.O_EXCL); os.mkdir("claimed"); time.sleep(2)' >>errors 2>&1 &
            await test -e claimed
            """);
        Assert.Null(await ProbeAsync(Mount()));
    });

    [Fact]
    public Task A_namespace_without_a_process_is_found_under_any_name_of_the_device() => RunAsync(async () =>
    {
        string[] tags = Shell("disk; umount data; blkid -p -o value -s LABEL -s UUID disk").Split('\n');
        foreach (string name in new[] { $"-L {tags[0]}", $"UUID={tags[1]}", $"--uuid={tags[1]}", "/run/image" })
        {
            Shell("disk; pin; : >log");

            Assert.Null(await StopAsync(Mount($"device={name}")));

            Shell("grep -q 'namespace of /run/pins/' log");
        }
    });

    [Fact]
    [Tier(Tier.Full)]
    public Task What_the_agent_would_leave_alone_is_only_named() => RunAsync(async () =>
    {
        Shell("disk; idle reader 'cd data' unshare --mount");

        Assert.Matches("mounted at /run/data; unmount it", await StopAsync(Mount("directory=/run/volume")));
        Assert.Matches("used by reader", await StopAsync(Mount("force_unmount=false")));
        Shell("runs reader; disk; idle clusterd 'cd data' unshare --mount");
        Assert.Matches("used by .*clusterd", await StopAsync(Mount()));

        Shell("runs clusterd");
    });

    [Fact]
    [Tier(Tier.Full)]
    public Task A_file_system_that_no_table_shows_is_not_stopped() => RunAsync(async () =>
    {
        Shell("disk; mkdir data/{upper,work}; mount -t overlay -o lowerdir=bin,upperdir=data/upper,workdir=data/work o volume");

        Assert.Matches("the kernel still holds /run/disk", await StopAsync(Mount()));

        Shell("umount volume");
        Assert.Null(await ProbeAsync(Mount()));
    });

    [Fact]
    public Task A_planned_stop_of_the_node_does_the_same_for_GFS2() => RunAsync(() =>
    {
        Shell("""
            disk
            container writer 'exec 3>/volume/file'
            container resting true
            idle clusterd true unshare --mount
            idle sandbox 'mount --make-private data; mount --bind data data' unshare --mount --propagation slave
            idle locked true unshare --map-root-user --mount
            follower follower
            pin
            """);

        Shell($"release_gfs2 '{RepositoryLayout.Root}/packaging/kernel/dlm-helper'");

        Shell("grep -q 'writer.*SIGTERM' log; not runs writer; not runs locked; runs resting; runs clusterd");
        Shell("not touch $(root_of resting)/volume/lost; disk; test -e $(root_of sandbox)/run/data/file");
        return Task.CompletedTask;
    });

    [Fact]
    [Tier(Tier.Full)]
    public Task Users_that_keep_coming_in_another_namespace_do_not_block_the_stop() => RunAsync(async () =>
    {
        Shell("disk; starter unshare --mount; umount data");

        Assert.Null(await StopAsync(Mount()));

        Shell("runs starter");
    });

    [Fact]
    [Tier(Tier.Full)]
    public Task Users_that_keep_coming_do_not_keep_the_lock_space_of_GFS2() => RunAsync(() =>
    {
        Shell("disk; starter env");

        Shell($"release_gfs2 '{RepositoryLayout.Root}/packaging/kernel/dlm-helper'");

        Shell("runs starter; not mountpoint data");
        return Task.CompletedTask;
    });

    private static ResourceOrder Mount(params string[] more) =>
        Agent("Filesystem", ["device=/run/disk", "directory=/run/data", "fstype=ext4", .. more]);
}
