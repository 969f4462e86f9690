using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;
using Cluster.Tests.Support.Kubernetes;
using static Cluster.Integration.Tests.Kubelets.SharedWorkers;

namespace Cluster.Integration.Tests.Kubelets;

[Tier(Tier.Full)]
[Collection(nameof(SharedWorkers))]
public sealed class WorkerFailoverTests(SharedWorkers workers)
{
    private const int Rounds = 5;

    // A watch spans two waits: for the pod on another worker, and for the fenced worker's boot and the start of its pods.
    private static readonly TimeSpan s_failoverAndReturn = 2 * GuestWait.Deadline;

    [Fact]
    public Task A_hung_workers_pod_is_scheduled_elsewhere_within_two_seconds_of_the_evidence() => workers.RunAsync(
        async (release, guests) =>
        {
            StatefulWriter writer = new(guests);
            List<double> delays = [];
            for (int round = 0; round < Rounds; round++)
            {
                Guest worker = await PlaceAsync(release, writer, round);
                FailoverWatch watch = new(guests, writer, (await writer.PodAsync())!, Log);
                worker.Power.Hang();
                Assert.True(await watch.RunAsync(s_failoverAndReturn, Cancellation), "the failover did not end");

                Assert.Empty(watch.Faults);
                JsonNode operation =
                    await release.OperationAsync(worker, seen => Steps(seen).Contains("untainted"), Cancellation);
                Assert.Equal("observed-off", operation.Text("evidence"));
                Assert.Superset(new HashSet<string> { "checked", "tainted", "pods-deleted" }, Steps(operation));
                delays.Add((watch.Steps[FailoverStep.Scheduled] - watch.EvidenceOf(operation)).TotalSeconds);
                Log($"evidence at {watch.EvidenceOf(operation).TotalSeconds:0.00} s, scheduled {delays[^1]:0.00} s later");
            }

            Assert.All(delays, delay => Assert.InRange(delay, 0, 2));
            Assert.Contains("out-of-service", await guests.KubectlAsync("events"), StringComparison.Ordinal);
        },
        powerCycles: Rounds);

    [Fact]
    public Task A_CSI_volume_is_detached_after_the_power_off_and_follows_its_pod() => workers.RunAsync(
        (release, guests) =>
        {
            CsiDriver driver = new(guests);
            return driver.ServeAsync(() => MoveVolumeAsync(release, driver), Cancellation);
        },
        powerCycles: 1);

    /// <summary>A hung guest can't write. This one does until its power is off, so an early release would overlap.</summary>
    [Fact]
    public Task A_partitioned_worker_keeps_writing_but_never_beside_its_replacement() => workers.RunAsync(
        async (release, guests) =>
        {
            StatefulWriter writer = new(guests);
            Guest worker = guests.Beside(await release.LeaderAsync(Cancellation));
            await writer.RunOnAsync(worker, Cancellation);
            int Written() => writer.Log.Lines.Count(line => line.Split(' ')[0] == worker.Name);
            int atStart = Written();
            await GuestWait.UntilAsync(() => Written() > atStart, () => $"a write of {worker.Name}", Cancellation);
            FailoverWatch watch = new(guests, writer, (await writer.PodAsync())!, Log);

            guests.Machines.Network.Isolate(worker);
            int atCut = Written();
            Task<bool> ending = watch.RunAsync(s_failoverAndReturn, Cancellation);
            await GuestWait.UntilAsync(() => watch.WasSwitched("on"), () => $"the reboot of {worker.Name}", Cancellation);
            guests.Machines.Network.Heal();
            Assert.True(await ending, "the failover did not end");

            // One line may have been on its way at the cut.
            Log($"{worker.Name} wrote {Written() - atCut} lines after the cut");
            Assert.True(Written() - atCut > 1, "the writer did not outlast the cut");
            Assert.Empty(watch.Faults);
        },
        powerCycles: 1);

    /// <summary>The worker is cut off, but keeps writing: a pod that was started elsewhere would show as an overlap.</summary>
    [Fact]
    public Task With_a_broken_BMC_nothing_is_tainted_or_deleted_until_an_operator_confirms() => workers.RunAsync(
        async (release, guests) =>
        {
            StatefulWriter writer = new(guests);
            Guest leader = await release.LeaderAsync(Cancellation), worker = guests.Beside(leader);
            await writer.RunOnAsync(worker, Cancellation);
            FailoverWatch watch = new(guests, writer, (await writer.PodAsync())!, Log);
            guests.Machines.Network.BmcsReachable = false;
            guests.Machines.Network.Isolate(worker);
            await release.OperationAsync(worker, HasFailed, Cancellation);
            await watch.RunAsync(TimeSpan.FromSeconds(10), Cancellation);
            Assert.Empty(watch.Steps);

            worker.Power.Off();
            await watch.RunAsync(TimeSpan.FromSeconds(10), Cancellation);
            Assert.Equal([FailoverStep.PoweredOff], watch.Steps.Keys);

            Assert.Equal(0, (await ChartRelease.CtlAsync(leader, "confirm", worker.Name, "--who", "operator", "--yes")).ExitCode);
            await GuestWait.UntilAsync(() => writer.Log.LastWorker != worker.Name, () => "the pod elsewhere", Cancellation);
            guests.Machines.Network.Heal();
            guests.Machines.Network.BmcsReachable = true;
            worker.Power.On();
            Assert.True(await watch.RunAsync(s_failoverAndReturn, Cancellation), "the failover did not end");
            Assert.Empty(watch.Faults);
        },
        powerCycles: 1);

    [Fact]
    public Task With_two_BMCs_exchanged_readiness_says_so_and_nothing_is_switched() => workers.RunAsync(async (release, guests) =>
    {
        (Guest n1, Guest n2, Guest n3) = (guests["n1"], guests["n2"], guests["n3"]);
        release.WriteValues([n1, n3, n2]);
        await release.HelmAsync("upgrade", release.Chart, "--values", release.Values);
        await release.UntilAsync(
            "two wrong targets",
            n1,
            "/v1/fencing/readiness",
            list => list.Each("nodes").Count(node => node.Text("readiness") != "ready"
                && node.Each("paths").Any(path => path.Text("failure") == "wrong-target")) == 2,
            Cancellation);
        Log((await ChartRelease.CtlAsync(n1, "readiness")).Output);

        n3.Power.Hang();
        await release.OperationAsync(n3, HasFailed, Cancellation);
        Assert.False((await guests.NodeAsync(n3)).IsOutOfService());

        n3.Power.Resume();
        await release.OperationAsync(n3, operation => operation.Text("closedAt") != "", Cancellation);
        release.WriteValues(guests.Workers);
        await release.HelmAsync("rollback");
    });

    /// <summary>
    /// Runs the writer on the leader in round 1, and otherwise on a follower. An emulated leader can stall for long enough to be
    /// replaced meanwhile. If the worker then has the wrong role, the choice is made again.
    /// </summary>
    private static async Task<Guest> PlaceAsync(ChartRelease release, StatefulWriter writer, int round)
    {
        IReadOnlyList<Guest> all = release.Guests.Workers;
        bool hangsLeader = round == 1;
        for (int attempt = 0; attempt < 5; attempt++)
        {
            await release.UntilHealthyAsync(Cancellation);
            Guest leader = await release.LeaderAsync(Cancellation);
            Guest worker = hangsLeader ? leader : all.Where(other => other != leader).ElementAt(round % 2);
            await writer.RunOnAsync(worker, Cancellation);
            await Task.WhenAll(all.Select(each => each.SetClockAsync(Cancellation)));
            leader = await release.LeaderAsync(Cancellation);
            if (hangsLeader == (worker == leader))
            {
                Log($"{worker.Name} hangs, and {leader.Name} leads");
                return worker;
            }

            Log($"{leader.Name} took the lead while the writer moved to {worker.Name}");
        }

        throw Xunit.Sdk.FailException.ForFailure("the leader changed each time that the writer moved");
    }

    private static async Task MoveVolumeAsync(ChartRelease release, CsiDriver driver)
    {
        KubeGuests guests = release.Guests;
        StatefulWriter writer = new(guests, "mover", CsiDriver.Volume);
        Guest worker = guests.Beside(await release.LeaderAsync(Cancellation));
        await writer.RunOnAsync(worker, Cancellation);
        FailoverWatch watch = new(guests, writer, (await writer.PodAsync())!, Log);

        worker.Power.Hang();
        Assert.True(await watch.RunAsync(s_failoverAndReturn, Cancellation), "the failover did not end");

        Assert.Empty(watch.Faults);
        Assert.Equal(
            $"attach {worker.Name}, detach {worker.Name} after off, attach {writer.Log.LastWorker}",
            string.Join(", ", driver.Steps));

        // Without the taint, Kubernetes waits six minutes before it detaches.
        Assert.InRange((watch.Steps[FailoverStep.Writing] - watch.Steps[FailoverStep.PoweredOff]).TotalSeconds, 0, 90);
        await guests.KubectlAsync("delete statefulset mover");
        await GuestWait.UntilAsync(() => driver.Steps.Count == 4, () => "the last detach", Cancellation);
    }

    private static bool HasFailed(JsonNode operation) =>
        operation.Text("closedAt") == "" && operation.Each("attempts").Any(attempt => attempt.Text("failure") != "");

    private static HashSet<string> Steps(JsonNode operation) => [.. operation.Each("release").Select(step => step.Text("step"))];
}
