using Cluster.Api.Server.Cluster;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Copies the ledger's release steps into Kubernetes Events, so that no outage or new leader loses one.</summary>
internal sealed class ReleaseEvents
{
    // Kubernetes keeps Events that long by default.
    private const long MaxAgeMs = 60 * 60 * 1000;

    private readonly HashSet<NodeEvent> _created = [];

    /// <summary>The recent steps, under their members' names.</summary>
    public static NodeEvent[] Of(ClusterState state, long nowUnixMs) =>
    [
        .. from operation in state.Operations
           where operation.Release is not null
           from step in operation.Release!.Steps
           where nowUnixMs - step.AtUnixMs < MaxAgeMs
           select Of(operation, step),
    ];

    public async Task CreateAsync(KubeApi api, IReadOnlyList<NodeEvent> recent, Func<string, string> nodeOf)
    {
        _created.IntersectWith(recent);
        foreach (NodeEvent each in recent.Where(each => !_created.Contains(each)))
        {
            await (each with { Node = nodeOf(each.Node) }).CreateAsync(api).ConfigureAwait(false);
            _created.Add(each);
        }
    }

    private static NodeEvent Of(FenceOperation operation, ReleaseStep step)
    {
        (string reason, string detail) = step.Kind switch
        {
            ReleaseStepKind.Owed => ("Fenced", $"proven stopped ({Advice.Word(operation.Release!.Evidence)})"),
            ReleaseStepKind.PoweredOn => ("ReleasePoweredOn", $"powered on {step.Detail}"),
            _ => ($"Release{step.Kind}", step.Detail),
        };
        return new NodeEvent(
            operation.NodeName,
            reason,
            DateTimeOffset.FromUnixTimeMilliseconds(step.AtUnixMs),
            $"Fence operation {operation.Id.Value}: {detail}",
            step.Kind is ReleaseStepKind.Owed or ReleaseStepKind.Delayed or ReleaseStepKind.Refused or ReleaseStepKind.PoweredOn);
    }
}
