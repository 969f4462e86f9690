using System.Diagnostics.Metrics;
using System.Text.Json;
using Cluster.Api.Contract;

namespace Cluster.Api.Server.Metrics;

/// <summary>Stalls of the log and of groups as metrics, each with its cause as a label (L4).</summary>
internal static class StallMetrics
{
    private static readonly LogStallKind[] s_commitCauses =
        [LogStallKind.LeaderDisk, LogStallKind.FollowerDisk, LogStallKind.Replication, LogStallKind.Unknown];

    /// <param name="meter">Takes the instruments.</param>
    /// <param name="read">The document of the present scrape; null if the node did not answer.</param>
    public static void Observe(Meter meter, Func<ClusterDocument?> read)
    {
        void Gauge(string name, Func<ClusterDocument, IEnumerable<Measurement<int>>> measure, string description) =>
            meter.CreateObservableGauge(name, () => read() is { } now ? measure(now) : [], null, description);

        Gauge("cluster.node.cut_off", Cuts, "1 while a cut between lock managers keeps a node out of lock spaces; 0 otherwise");
        Gauge(
            "cluster.commit.stalled",
            Commits,
            "1 for why the leader can't commit: replication, leader-disk, follower-disk, unknown; 0 otherwise");
        Gauge(
            "cluster.node.stalled",
            Nodes,
            "1 for why a node's log stalls: replication, forwarding, leader-disk, follower-disk, silent; absent otherwise");
        Gauge("cluster.group.stalled", Groups, "1 for why a group is stalled: hung, unreachable, holder; 0 otherwise");
    }

    private static IEnumerable<Measurement<int>> Cuts(ClusterDocument now) =>
        from node in now.Nodes
        join cut in now.Cuts ?? [] on node.Name equals cut.Node into cuts
        select new Measurement<int>(cuts.Any() ? 1 : 0, Label("node", node.Name));

    private static IEnumerable<Measurement<int>> Commits(ClusterDocument now) => s_commitCauses.Select(cause =>
        new Measurement<int>(now.Quorum.Stall is { CommitsStopped: true } stall && stall.Cause == cause ? 1 : 0, Cause(cause)));

    private static IEnumerable<Measurement<int>> Nodes(ClusterDocument now) =>
        (now.Quorum.Stall?.Nodes ?? []).Select(node => new Measurement<int>(1, Label("node", node.Node), Cause(node.Cause)));

    private static IEnumerable<Measurement<int>> Groups(ClusterDocument now) =>
        from each in now.Groups
        from cause in Enum.GetValues<GroupStallKind>()
        select new Measurement<int>(each.Stall?.Cause == cause ? 1 : 0, Label("group", each.Name), Cause(cause));

    private static KeyValuePair<string, object?> Cause<T>(T cause)
        where T : struct, Enum => Label("cause", JsonNamingPolicy.KebabCaseLower.ConvertName(cause.ToString()));

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
