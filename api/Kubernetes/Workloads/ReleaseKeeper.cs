using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Keeps a released Node out of service while it has the stopped boot, and names what is left on it.</summary>
internal sealed class ReleaseKeeper(ApiContact contact)
{
    // By Node, so that a worker that stays off costs no further requests.
    private readonly Dictionary<string, OperationId> _emptied = new(StringComparer.Ordinal);

    // By Node. A change shows a living kubelet even if its clock is behind.
    private readonly Dictionary<string, (OperationId Operation, DateTimeOffset? At)> _firstReports = new(StringComparer.Ordinal);

    /// <summary>The releases that are done and whose nodes have not rejoined, with the times of their evidence.</summary>
    public static (OwedRelease Release, DateTimeOffset StoppedAt)[] Of(ClusterState state) =>
    [
        .. from operation in state.Releases
           let release = operation.Release!
           where !release.IsFinished && release.Has(ReleaseStepKind.PodsDeleted)
           where state.FindNode(operation.Node)?.Incarnation == operation.Incarnation
           select (
               new OwedRelease(
                   operation.Id,
                   operation.NodeName,
                   release.BootId,
                   [.. release.Identities],
                   release.Evidence,
                   IsTainted: true,
                   IsHeldOff: false),
               DateTimeOffset.FromUnixTimeMilliseconds(release.Steps[0].AtUnixMs)),
    ];

    /// <param name="api">The series in which the Node was read.</param>
    /// <param name="node">The release's Node.</param>
    /// <param name="done">One of <see cref="Of"/>.</param>
    /// <param name="readOwed">Reads that release again; null if this daemon does not act.</param>
    /// <returns>What an operator should know; null for nothing.</returns>
    public async Task<AttentionDocument?> KeepAsync(
        KubeApi api, KubeNode node, (OwedRelease Release, DateTimeOffset StoppedAt) done, Func<Task<OwedRelease?>>? readOwed)
    {
        if (node.BootId != done.Release.BootId)
        {
            return null;
        }

        if (_firstReports.GetValueOrDefault(node.Name).Operation != done.Release.Operation)
        {
            _firstReports[node.Name] = (done.Release.Operation, node.ReportedAt);
        }

        if (node.ReportedAt > done.StoppedAt || node.ReportedAt != _firstReports[node.Name].At)
        {
            return Item("may still run", "its kubelet has reported since the evidence", "check its power and its clock");
        }

        if (!node.IsTainted)
        {
            string detail = "another client has removed the taint";
            if (readOwed is not null)
            {
                var end = await new ReleaseAttempt(api, readOwed, contact, static (_, _) => { })
                    .RunAsync(node.Name, null).ConfigureAwait(false);
                detail += end.Step == ReleaseStepKind.PodsDeleted ? ", and it was set again" : $"; {end.Detail}";
            }

            _emptied.Remove(node.Name);
            return Item("is stopped, but was not tainted", detail, "if that recurs, find the controller that removes it");
        }

        if (_emptied.GetValueOrDefault(node.Name) != done.Release.Operation
            && await node.LeftoversAsync().ConfigureAwait(false) is { Count: > 0 } left)
        {
            const string Remedy = "if that lasts, check their finalizers and the storage driver";
            return Item("is stopped, but its Node is not empty", $"waiting for {Advice.Few(left)} to go", Remedy).InProgress();
        }

        _emptied[node.Name] = done.Release.Operation;
        return null;

        AttentionDocument Item(string headline, string finding, string remedy) => Advice.Warning(
            AttentionCauses.Kubernetes, done.Release.NodeName, $"{done.Release.NodeName} {headline}", finding, remedy);
    }
}
