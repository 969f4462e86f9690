using Cluster.Api.Supervision;
using static Cluster.Api.Cli.Tests.Enclosure;

namespace Cluster.Api.Cli.Tests;

/// <summary>The real agent Filesystem, on a mount of the host that gets new users faster than the agent kills them.</summary>
[Tier(Tier.Full)]
public sealed class BusyMountTests
{
    [Fact]
    public Task Users_that_keep_coming_do_not_fail_the_stop() => RunAsync(async () =>
    {
        Shell("disk; idle neighbour true; idle sandbox true unshare --mount --propagation slave; starter env");

        Assert.Null(await StopAsync(Mount()));

        Shell("runs starter; runs neighbour; not mountpoint data; disk; test -e $(root_of sandbox)/run/data/lost+found");
    });

    [Fact]
    public Task That_holds_for_a_mount_below_it_and_for_a_bind_mount_of_the_disk() => RunAsync(async () =>
    {
        Shell("disk; mount --bind data volume; mount -t tmpfs below data/lost+found; starter env");

        Assert.Null(await StopAsync(Mount()));

        Shell("runs starter; not mountpoint data; not mountpoint volume");
    });

    [Fact]
    public Task The_stop_of_a_bind_mount_spares_the_users_of_its_source() => RunAsync(async () =>
    {
        Shell("disk; umount data; mount disk volume; mount --bind volume data; idle neighbour 'cd volume'; starter env");

        Assert.Null(await StopAsync(
            Mount("device=/run/volume", "fstype=none", "options=bind", "force_unmount=safe", "fast_stop=yes")));

        Shell("runs neighbour; not mountpoint data; test -e volume/lost+found");
    });

    [Fact]
    public Task A_mount_that_must_not_or_cannot_be_freed_stays_and_fails_the_stop() => RunAsync(async () =>
    {
        Shell("disk; idle reader 'cd data'; starter env");
        await FailToStopAsync(Mount("force_unmount=false"));

        Shell("runs reader; follower clusterd");
        await FailToStopAsync(Mount("force_unmount=safe"));

        // A descriptor that waits in a socket keeps the mount busy, and no process shows it.
        Shell("""
            runs clusterd; kill $(pgrep --exact clusterd)
            python3 -c 'import os, socket, time
            ends = socket.socketpair(); file = os.open("data", 0); socket.send_fds(ends[0], [b"x"], [file]); os.close(file)
            os.mkdir("sent"); time.sleep(300)' >>errors 2>&1 </dev/null &
            await test -e sent
            """);
        await FailToStopAsync(Mount());

        Shell("test -e data/lost+found");
    });

    [Fact]
    public Task A_cover_that_a_dead_supervisor_has_left_is_not_taken_for_the_disk() => RunAsync(async () =>
    {
        var cover = new MountCover(Mount().Service);
        Shell("disk; mount --bind data volume; mkdir other");
        Assert.True(new MountCover("other").TryPlace("/run/other"));
        ResourceAction[] actions = [ResourceAction.Probe, ResourceAction.Start, ResourceAction.Check];
        foreach (ResourceAction action in actions)
        {
            Assert.True(cover.TryPlace("/run/data"));
            await ExpectAsync(Mount() with { Action = action }, ResourceOutcome.Success);
            Shell("test -e data/lost+found; test -e volume/lost+found");
        }

        Assert.True(cover.TryPlace("/run/data"));
        Assert.Null(await StopAsync(Mount()));

        Assert.True(cover.TryPlace("/run/data"));
        Assert.Null(await ProbeAsync(Mount()));
        Shell("not mountpoint data; not mountpoint volume; mountpoint other");
    });

    [Fact]
    public Task A_cover_that_cannot_be_removed_fails_the_start_but_not_the_stop() => RunAsync(async () =>
    {
        Shell("disk");
        Assert.True(new MountCover(Mount().Service).TryPlace("/run/data"));
        Shell("mount -t tmpfs above data; touch data/kept");

        await ExpectAsync(Mount() with { Action = ResourceAction.Start }, ResourceOutcome.Failed);
        Assert.NotNull((await ExpectAsync(Mount(), ResourceOutcome.Failed)).Leftover);
        Shell("test -e data/kept");

        Assert.Null(await StopAsync(Mount()));
    });

    private static ResourceOrder Mount(params string[] more) =>
        Agent("Filesystem", ["device=/run/disk", "directory=/run/data", "fstype=ext4", .. more]);
}
