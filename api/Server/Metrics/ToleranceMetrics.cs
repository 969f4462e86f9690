using System.Diagnostics.Metrics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Metrics;

/// <summary>Suspect nodes and near misses (L5). They are replicated, so no restart or fence resets them.</summary>
internal static class ToleranceMetrics
{
    /// <summary>How long the alert about a near miss lasts.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromHours(1);

    /// <param name="meter">Takes the instruments.</param>
    /// <param name="read">The document of the present scrape; null if the node did not answer.</param>
    public static void Observe(Meter meter, Func<ClusterDocument?> read)
    {
        void Gauge(string name, Func<ClusterDocument, IEnumerable<Measurement<double>>> measure, string description) =>
            meter.CreateObservableGauge(name, () => read() is { } now ? measure(now) : [], null, description);

        Gauge(
            "cluster.tolerance.seconds",
            now => [new(now.ToleranceMs / 1000.0)],
            "How long a running node may be silent without being declared down; 0 if only its lease is waited for");
        Gauge("cluster.node.suspect.groups", SuspectGroups, "Groups whose locks a suspect node blocks; absent for other nodes");
        Gauge(
            "cluster.near.misses",
            now => ByCause(now, misses => misses.Count()),
            "Recorded silences that a node survived, by likely cause: pause, network, crash, unknown; absent for none");
        Gauge(
            "cluster.near.miss.longest.seconds",
            now => ByCause(now, misses => misses.Max(miss => miss.SilentMs) / 1000.0),
            "The longest recorded silence that a node survived");
        Gauge(
            "cluster.near.miss.recent.ratio",
            now => ByCause(now, misses => misses.Max(RecentShare)),
            "The greatest fraction of the allowed silence that a node used within the last hour");
    }

    private static double RecentShare(NearMissDocument miss) =>
        miss.AllowedMs is { } allowed && DateTime.UtcNow - miss.At < s_recent ? (double)miss.SilentMs / allowed : 0;

    private static IEnumerable<Measurement<double>> SuspectGroups(ClusterDocument now) =>
        from node in now.Nodes
        where node.Suspect is not null
        select new Measurement<double>(GroupAdvice.BlockedBy(node, now).Count(), Label("node", node.Name));

    private static IEnumerable<Measurement<double>> ByCause(
        ClusterDocument now, Func<IEnumerable<NearMissDocument>, double> measure) =>
        from node in now.Nodes
        from misses in (node.NearMisses ?? []).GroupBy(miss => miss.Cause)
        select new Measurement<double>(measure(misses), Label("node", node.Name), Label("cause", misses.Key));

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
