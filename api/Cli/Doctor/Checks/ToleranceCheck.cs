using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Membership;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Whether the tolerance fits the machines, and the silences that they have had.</summary>
internal static class ToleranceCheck
{
    /// <summary>The alert fires at half the tolerance, so the same silence should stay clearly below that.</summary>
    private const int Headroom = 3;

    /// <summary>The maximum of the setting.</summary>
    private const long MaxToleranceMs = 600_000;

    /// <summary>An older near miss is only a notice: its cause may have been fixed.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromDays(7);

    public static string Fine(Examination examination)
    {
        long tolerance = examination.Cluster.ToleranceMs;
        return tolerance == 0
            ? "a silent node is waited for only until its lease has expired, as the timing profile intends"
            : $"a node may be silent for {SilenceText.Seconds(tolerance)}{Longest(examination)}";
    }

    public static IEnumerable<Finding> Run(Examination examination)
    {
        // Before it has replayed its log, a daemon knows only the settings of its file.
        if (examination.Cluster.Quorum.Stale)
        {
            yield break;
        }

        long tolerance = examination.Cluster.ToleranceMs;
        (string Node, NearMissDocument Miss)[] close =
        [
            .. NearMisses(examination)
                .Where(each => 2 * each.Miss.SilentMs >= tolerance && 2 * each.Miss.SilentMs >= each.Miss.AllowedMs)
                .OrderByDescending(each => each.Miss.SilentMs),
        ];
        long derived = close.Length == 0 ? 0 : Math.Min(Headroom * close[0].Miss.SilentMs, MaxToleranceMs);
        if (tolerance == 0 && Unset(examination, derived) is { } unset)
        {
            yield return unset;
        }
        else if (close is [var (node, miss), ..])
        {
            string when = miss.At.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
            string more = close.Length == 1 ? "" : $"; {close.Length} near misses used half the tolerance or more";
            yield return new Finding(
                close.Any(each => examination.Now - each.Miss.At < s_recent) ? Severity.Warning : Severity.Notice,
                $"at {when}, {node} was {SilenceText.Of(miss)}{more}",
                $"fix the cause{(derived > tolerance ? $", or allow for it: {Command(derived)}" : "")}");
        }
    }

    /// <summary>Only a notice, so that an upgrade does not change the exit code of a cluster that was in order.</summary>
    private static Finding? Unset(Examination examination, long derived)
    {
        bool isVirtual = examination.Reports.Any(report => report.IsVirtual);
        string profile = isVirtual ? "vm" : examination.Reports[0].Settings?.Values.Timing?.Profile ?? "lan";
        long usual = (long)ClusterSettings.ToleranceOf(profile).TotalMilliseconds;
        long lease = (long)examination.Lease.TotalMilliseconds;
        string first = examination.Cluster.FeatureLevel < FeatureLevels.Tolerance ? "upgrade all nodes, and then " : "";
        return usual == 0 ? null : new Finding(
            Severity.Notice,
            $"no tolerance is in force: a healthy node is fenced if it is silent for longer than its lease of {lease} ms"
                + Longest(examination),
            $"{first}allow for {(isVirtual ? "the pauses of virtual machines" : "pauses and short network faults")}: "
                + Command(Math.Max(Math.Max(usual, derived), Math.Min(2 * lease, MaxToleranceMs))));
    }

    private static string Longest(Examination examination) =>
        NearMisses(examination).Max(each => (long?)each.Miss.SilentMs) is { } ms
            ? $"; the longest near miss lasted {SilenceText.Seconds(ms)}"
            : "";

    private static string Command(long ms) => $"clusterctl settings set timing.tolerance={(ms + 999) / 1000}s";

    /// <summary>A silence without a limit, as in maintenance, was expected.</summary>
    private static IEnumerable<(string Node, NearMissDocument Miss)> NearMisses(Examination examination) =>
        from node in examination.Cluster.Nodes
        from miss in node.NearMisses ?? []
        where miss.AllowedMs is not null
        select (node.Name, miss);
}
