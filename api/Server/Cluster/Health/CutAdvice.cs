using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Nodes that are up, but that a cut keeps out of lock spaces.</summary>
internal static class CutAdvice
{
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view) =>
        from cut in view.Cuts ?? []
        group cut by cut.Node into cuts
        let groups = Few(cuts.SelectMany(cut => cut.Groups))
        select Advice.Serious(
            AttentionCauses.CutOff,
            cuts.Key,
            $"{cuts.Key} is cut off from {Few(cuts.Select(cut => cut.Peer))}",
            $"it gets no locks in {(groups.Length > 0 ? groups : "their lock spaces")}; "
                + $"connections fail to {Few(cuts.SelectMany(cut => cut.Endpoints))}",
            $"fix the network or the firewall between these nodes; the lock managers of {cuts.Key} can then join again");

    private static string Few(IEnumerable<string> names) => Advice.Few([.. names.Distinct()]);
}
