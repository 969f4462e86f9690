using Cluster.Api.Cli.Import.Sources;
using Cluster.Membership;
using static System.FormattableString;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>
/// corosync drops a silent node once its token and consensus timeouts have both passed, so their sum becomes the tolerance. The
/// defaults and the formula are those of corosync.conf(5), version 3.1.
/// </summary>
internal static class TokenTranslation
{
    private const double DefaultTokenMs = 3000;
    private const double DefaultCoefficientMs = 650;
    private const double ConsensusPerToken = 1.2;
    private const string Advice = "To change that, set timing.tolerance in cluster.yaml.";

    public static void Translate(SettingBag keys, ImportedCluster cluster)
    {
        Setting? token = keys.Take("totem.token");
        Setting? coefficient = keys.Take("totem.token_coefficient");
        Setting? consensus = keys.Take("totem.consensus");
        if ((token ?? coefficient ?? consensus) is not { } given)
        {
            cluster.Notes.Changed(keys.Place, "totem.token (default)", Effect(ClusterSettings.ToleranceOf("lan")), Advice);
            return;
        }

        // corosync takes a timeout of 0 for its default.
        double tokenMs = (NodeTranslation.Number(token) is > 0 and uint first ? first : DefaultTokenMs)
            + (Math.Max(cluster.Nodes.Count - 2, 0) * (NodeTranslation.Number(coefficient) ?? DefaultCoefficientMs));
        double consensusMs = NodeTranslation.Number(consensus) is > 0 and uint second ? second : ConsensusPerToken * tokenMs;
        int max = SettingTable.Timing.Rows.Single(row => row.Name == "tolerance").Max!.Value;
        TimeSpan tolerance = TimeSpan.FromMilliseconds(Math.Round(Math.Min(tokenMs + consensusMs, max)));
        cluster.Settings["timing.tolerance"] = tolerance;
        cluster.Notes.Changed(
            given,
            Invariant($"corosync waited {tokenMs:0} ms for the token and {consensusMs:0} ms for consensus. {Effect(tolerance)}"),
            Advice);
    }

    private static string Effect(TimeSpan tolerance) => Invariant(
        $"A silent node is fenced after {tolerance.TotalSeconds:0.###} s, or at once if its fence device reports it as off.");
}
