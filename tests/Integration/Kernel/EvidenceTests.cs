using Cluster.Api.Contract;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>What a kernel holds passes on only with evidence that its machine is stopped.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedGuests))]
public class EvidenceTests(SharedGuests shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public Task With_a_broken_fence_device_nothing_recovers_until_an_operator_confirms() => shared.RunAsync(
        async (running, n1, n2, n3) =>
        {
            Handover locks = await Handover.PrepareAsync(holder: n3, waiter: n1);
            await n3.RunAsync(EachFolder("echo synced | dd of=$folder/last-words conv=fsync; sync $folder"), Cancellation);
            running.Cluster.Network.BmcsReachable = false;
            running.Cluster.Network.Isolate(n3);

            ClusterDocument seen = await FailedAttemptsAsync(running, 1);
            Assert.All(RunningGuests.Spaces(seen), group => Assert.Equal(GroupState.Stopped, group.State));
            await AssertOperatorsSeeTheWaitAsync(running, n2);
            Assert.True(n3.Power.IsOn);
            locks.AssertWaiting("while its holder was only cut off");

            // A machine that has died looks no different.
            n3.Power.Kill();
            await FailedAttemptsAsync(running, FailedAttempts(await FailedAttemptsAsync(running, 1)) + 1);
            locks.AssertWaiting("without evidence");
            foreach (Volume volume in RunningGuests.Volumes)
            {
                string members = $"ls /sys/kernel/config/dlm/cluster/spaces/{volume.LockSpace}/nodes";
                Assert.Equal("1\n2\n3\n", await n2.RunAsync(members, Cancellation));
            }

            await running.CtlAsync(n1, "confirm", n3.Name, "--yes", "--who", "the test");

            await locks.AfterPowerOffAsync();
            Assert.Equal("synced\nsynced\n", await n2.RunAsync(EachFolder("cat $folder/last-words"), Cancellation));
            Assert.Equal(Evidence.ConfirmedByHuman, (await running.LedgerAsync(n1))[^1].Evidence);
        },
        fenced: "n3");

    [Fact]
    public Task A_controller_that_stays_away_has_its_node_fenced_before_any_lock_passes_on() => shared.RunAsync(
        async (running, n1, _, n3) =>
        {
            Handover locks = await Handover.PrepareAsync(holder: n3, waiter: n1);
            Task granted = locks.AfterPowerOffAsync();

            await n3.RunAsync("svc stop cluster-dlmd", Cancellation);

            await granted;
            Assert.Equal(Evidence.ObservedOff, (await running.LedgerAsync(n1))[^1].Evidence);
        },
        fenced: "n3");

    private static string EachFolder(string script) =>
        $"for folder in {string.Join(' ', RunningGuests.Volumes.Select(volume => volume.Folder))}; do {script}; done";

    private static int FailedAttempts(ClusterDocument seen) => seen.OpenFenceOperations
        .SelectMany(operation => operation.Attempts)
        .Count(attempt => attempt.State == FenceAttemptState.Failed);

    private static Task<ClusterDocument> FailedAttemptsAsync(RunningGuests running, int count) =>
        running.UntilAsync($"{count} failed fence attempts", running.Guests[1], seen => FailedAttempts(seen) >= count);

    private static async Task AssertOperatorsSeeTheWaitAsync(RunningGuests running, Guest asked)
    {
        string space = Volume.Gfs2.LockSpace;
        Assert.Matches($"{space} .*fencing of n3", await running.CtlAsync(asked, "locks"));
        Assert.Matches(
            $$"""(?m)^cluster_group_waits\{(?=.*group="{{space}}")(?=.*for="fencing").*\} 1$""",
            await running.GetAsync(asked, "/metrics"));
    }
}
