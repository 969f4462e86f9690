using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;
using static Cluster.Integration.Tests.Kubelets.SharedWorkers;

namespace Cluster.Integration.Tests.Kubelets;

[Tier(Tier.Full)]
[Collection(nameof(SharedWorkers))]
public sealed class PodLockTests(SharedWorkers workers)
{
    [Fact]
    public Task A_lock_passes_to_another_workers_pod_after_kill_9() => workers.RunAsync(async (_, guests) =>
    {
        LockingPods pods = new(guests);
        (Guest holder, Guest waiter) = await pods.RunAsync();
        await holder.RunAsync("kill -9 $(pgrep --oldest --uid 1000 --exact lock-keeper)", Cancellation);
        await pods.UntilWritingAsync(waiter);
    });

    [Fact]
    public Task A_lock_passes_on_after_a_hang_once_the_worker_is_off() => workers.RunAsync(
        async (release, guests) =>
        {
            LockingPods pods = new(guests);
            (Guest holder, Guest waiter) = await pods.RunAsync();
            (int orders, int boots) = (holder.Power.Done.Count, holder.Boots);
            holder.Power.Hang();
            await GuestWait.UntilAsync(() => pods.Writes.LastWorker == waiter.Name, () => "the next holder", Cancellation);
            Assert.Equal("off", holder.Power.Done.ElementAtOrDefault(orders));
            await holder.WaitForBootAsync(boots + 1, Cancellation);
            await release.UntilHealthyAsync(Cancellation);
            await pods.UntilWritingAsync(waiter);
        },
        powerCycles: 1);
}
