using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Kubernetes;
using static Cluster.Integration.Tests.Kubelets.SharedWorkers;

namespace Cluster.Integration.Tests.Kubelets;

/// <summary>What an operator does to the worker on which a pod holds a lock. Nothing may be fenced for it.</summary>
internal static class OrdinaryAction
{
    /// <summary>Longer than a hung worker keeps its power.</summary>
    public static readonly TimeSpan PastTolerance = TimeSpan.FromSeconds(20);

    public delegate Task Act(ChartRelease release, KubeGuests guests, Guest worker);

    /// <summary>The fixture checks that no machine was switched, except by the action itself.</summary>
    public static Task ActAsync(this SharedWorkers workers, bool keepsLock, Act action, int powerCycles = 0) => workers.RunAsync(
        async (release, guests) =>
        {
            LockingPods pods = new(guests);
            (Guest holder, _) = await pods.RunAsync();
            (string writer, DateTime began) = (pods.Writes.Lines[^1], DateTime.UtcNow);

            await action(release, guests, holder);

            await release.UntilHealthyAsync(Cancellation);
            await pods.UntilWritingAsync();
            JsonNode ledger = await release.UntilAsync("the ledger", holder, "/v1/fencing/operations", _ => true, Cancellation);
            Assert.DoesNotContain(
                ledger.Each("operations").SelectMany(operation => operation.Each("attempts")),
                attempt => (DateTime)attempt["startedAt"]! > began);
            Log($"healthy after {(DateTime.UtcNow - began).TotalSeconds:0} s");
            Assert.Equal(keepsLock, pods.Writes.Lines[^1] == writer);
        },
        powerCycles);
}
