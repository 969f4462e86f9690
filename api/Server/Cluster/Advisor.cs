using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Server.Cluster;

/// <summary>
/// The one judgement of a cluster's health (L4). The REST API, the metrics, the page, and clusterctl's status, doctor, readiness
/// and quorum all show its result. Pure.
/// </summary>
internal static class Advisor
{
    /// <param name="known">The replicated state as the node has applied it, and its quorum.</param>
    /// <param name="facts">What the node observes itself.</param>
    /// <returns>The document with all that is stale marked, and with what needs attention, most urgent first.
    /// A cause comes before its effects.</returns>
    public static ClusterDocument Judge(ClusterDocument known, LocalFacts facts)
    {
        ClusterDocument view = PresentView.Of(known, facts);
        ILookup<AttentionSeverity, AttentionDocument> services = ServiceAdvice.Of(view).ToLookup(item => item.Severity);
        IEnumerable<AttentionDocument> replicated =
        [
            .. services[AttentionSeverity.Serious],
            .. NodeAdvice.Of(view, facts.Now),
            .. ReleaseAdvice.Of(view, facts.Kubernetes),
            .. CutAdvice.Of(view),
            .. services[AttentionSeverity.Warning],
            .. GroupAdvice.Of(view),
        ];
        IEnumerable<AttentionDocument> all =
        [
            .. MachineAdvice.Watchdog(view),
            .. QuorumAdvice.Of(view, facts),
            .. MachineAdvice.Of(view, facts),
            .. view.Quorum.Stale ? replicated.Select(item => Advice.LastKnown(item, view.Quorum.Quorate)) : replicated,
            .. LinkAdvice.Of(view, facts),
            .. PathAdvice.Of(view, facts),
            .. ReadinessAdvice.Of(view),
            .. facts.Orphans,
            .. facts.Kubernetes,
            .. facts.FailedParts,
        ];
        AttentionDocument[] attention = [.. all];
        if (attention.Length > 1)
        {
            var roles = new AttentionRoles(view with { Attention = attention });
            attention =
            [
                .. attention.OrderBy(each => each.Stale).ThenByDescending(each => each.Severity)
                    .ThenBy(each => roles.Of(each) == AttentionRoles.Effect),
            ];
        }

        return view with
        {
            Healthy = attention.Length == 0,
            Attention = attention,
            Upgrade = UpgradeProgress.Pending(known),
            Summary = view.IsLarge() ? AttentionSummary.Of(attention) : null,
        };
    }
}
