using Cluster.Api.Contract;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>What operators do to a node that has file systems mounted. None of it may have a node fenced.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedGuests))]
public class MaintenanceTests(SharedGuests shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public Task Locks_and_waits_survive_restarts_of_both_daemons() => shared.RunAsync(async (running, n1, n2, _) =>
    {
        Handover locks = await Handover.PrepareAsync(holder: n1, waiter: n2);

        await Task.WhenAll(new[] { n1, n2 }.Select(guest => AdoptedAsync(running, guest, "svc kill cluster-dlmd")));
        locks.AssertWaiting("after a crash of both controllers");
        await n1.RunAsync("clusterd --config /etc/cluster/clusterd.yaml --restart", Cancellation);
        await AdoptedAsync(running, n1, "svc restart cluster-dlmd");
        locks.AssertWaiting("after an upgrade of its holder's node");

        foreach (Volume volume in RunningGuests.Volumes)
        {
            Assert.Equal("busy 0 0", await GuestLock.TryAsync(n2, $"fcntl {volume.Folder}/fcntl-of-n1", Cancellation));
        }

        await locks.ReleaseAsync();
    });

    [Fact]
    public Task A_shutdown_unmounts_and_then_leaves() => shared.RunAsync(async (running, n1, _, n3) =>
    {
        await n3.RunAsync("/usr/lib/clusterd/dlm-helper release; svc stop cluster-dlmd; svc stop clusterd", Cancellation);

        await running.UntilAsync(
            "n3 has left, and the lock spaces run without it",
            n1,
            seen => seen.Nodes.Single(node => node.Name == n3.Name).State == NodeState.Left
                && RunningGuests.Spaces(seen).All(group => group is { State: GroupState.Ready, Members.Count: 2 }));
        n3.Power.Off();
        await AssertWritableAsync(n1);
    });

    [Fact]
    public Task A_mount_on_a_drained_node_fails_with_the_reason() => shared.RunAsync(async (running, n1, _, n3) =>
    {
        await Task.WhenAll(RunningGuests.Volumes.Select(volume => volume.UnmountAsync(n3, Cancellation)));
        await running.CtlAsync(n1, "drain", n3.Name, "--wait", "--who", "the test");

        await Assert.ThrowsAsync<InvalidOperationException>(() => Volume.Gfs2.MountAsync(n3, Cancellation));

        Assert.Matches("cluster-dlmd: .*drain", await n3.RunAsync("dmesg | tail", Cancellation));
        await running.CtlAsync(n1, "drain", n3.Name, "--end", "--who", "the test");
        await running.UntilAsync(
            "n3 votes again", n3, seen => seen.Nodes.Single(node => node.Name == n3.Name) is { Draining: false, Voting: true });
        await Volume.Gfs2.MountAsync(n3, Cancellation);
    });

    [Fact]
    public Task A_mount_beyond_the_journals_fails_and_leaves_the_others_at_work() => shared.RunAsync(async (_, n1, n2, _) =>
    {
        Volume volume = new("gfs2", 5, "narrow", Journals: 1);
        await volume.FormatAsync(n1, Cancellation);
        await volume.MountAsync(n1, Cancellation);

        await Assert.ThrowsAsync<InvalidOperationException>(() => volume.MountAsync(n2, Cancellation));

        Assert.Contains("there are only 1 journals", await n2.RunAsync("dmesg", Cancellation), StringComparison.Ordinal);
        Assert.Equal("held", await GuestLock.TryAsync(n1, $"flock {volume.Folder}/file", Cancellation));
        await volume.UnmountAsync(n1, Cancellation);
    });

    /// <summary>Replaces a guest's controller; returns when the new one serves both file systems.</summary>
    private static async Task AdoptedAsync(RunningGuests running, Guest guest, string script)
    {
        ClusterDocument first = await running.UntilAsync("an answer", guest, _ => true);
        ulong[] before = [.. RunningGuests.Spaces(first).Select(group => group.Generation)];
        await guest.RunAsync(script, Cancellation);
        await running.UntilAsync(
            $"the adoption on {guest.Name}",
            guest,
            seen => RunningGuests.Spaces(seen).Zip(before)
                .All(each => each.First.State == GroupState.Ready && each.First.Generation > each.Second));
        await AssertWritableAsync(guest);
    }

    private static async Task AssertWritableAsync(Guest guest)
    {
        foreach (Volume volume in RunningGuests.Volumes)
        {
            Assert.Equal("held", await GuestLock.TryAsync(guest, $"fcntl {volume.Folder}/{Guid.NewGuid()}", Cancellation));
        }
    }
}
