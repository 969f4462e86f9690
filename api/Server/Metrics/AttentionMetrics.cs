using System.Diagnostics.Metrics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using FenceOperation = Cluster.Membership.FenceOperation;

namespace Cluster.Api.Server.Metrics;

/// <summary>What an operator must hear of: each item of the status, and each fence that no operator has asked for.</summary>
internal static class AttentionMetrics
{
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(15);

    public static IEnumerable<Measurement<int>> Items(ClusterDocument view)
    {
        var roles = new AttentionRoles(view);
        return view.Attention
            .Select(item => (item.Cause, Subject: SubjectOf(item, view), item.Severity, Role: roles.Of(item)))
            .Distinct()
            .Select(item => new Measurement<int>(
                1,
                Label("cause", item.Cause),
                Label("subject", item.Subject),
                Label("level", Advice.Word(item.Severity)),
                Label("kind", item.Role)));
    }

    /// <summary>The part of the ledger that <see cref="Fences"/> needs, with room for a fence and an unfence per node.</summary>
    public static OperationQuery Query(ClusterDocument view) => new(0, 64 + (2 * view.Nodes.Count))
    {
        NewestFirst = true,
        Node = LearnerScope.Of(view) is null ? null : view.AnsweredBy,
    };

    /// <summary>The ledger is replicated, so a fence shows even if it began and ended between two scrapes.</summary>
    public static IEnumerable<Measurement<int>> Fences(
        ClusterDocument view, IEnumerable<FenceOperationDocument> ledger, DateTime now) =>
        from fence in ledger
        where fence is { Requester: FenceOperation.ByCluster, Kind: not FenceKind.On, Result: not "confirmed" }
        where fence.Evidence > Evidence.ConfirmedByHuman || EndedByReturn(view, fence)
        where now - (fence.ClosedAt ?? now) < s_recent || IsStillFenced(view, fence)
        select new Measurement<int>(
            1, Label("node", fence.Node), Label("operation", fence.Id.ToString(CultureInfo.InvariantCulture)));

    // The status files these under the quorum. An alert must name the node, so that it inhibits none about another.
    private static string SubjectOf(AttentionDocument item, ClusterDocument view) =>
        item.Cause is AttentionCauses.Bootstrap or AttentionCauses.NotJoined or AttentionCauses.JoinRefused
            ? view.AnsweredBy
            : item.Subject;

    // A machine that its watchdog has reset can rejoin before the evidence is due. One entry then closes the fence and admits it.
    private static bool EndedByReturn(ClusterDocument view, FenceOperationDocument fence) =>
        fence is { Result: "superseded", Attempts: not [.., { State: FenceAttemptState.Failed }] }
        && ClusterIndex.Of(view).Node(fence.Node) is { FenceLevels.Count: > 0 } node
        && node.Incarnation > fence.Incarnation
        && node.ChangedAt == fence.ClosedAt;

    private static bool IsStillFenced(ClusterDocument view, FenceOperationDocument fence) =>
        ClusterIndex.Of(view).Node(fence.Node) is { State: NodeState.Fenced, Maintenance: false } node
        && node.Incarnation == fence.Incarnation;

    private static KeyValuePair<string, object?> Label(string name, string? value) => new(name, value);
}
