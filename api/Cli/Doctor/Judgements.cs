using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor;

/// <summary>What the daemons themselves report as needing attention, sorted into the doctor's checks.</summary>
internal static class Judgements
{
    /// <summary>All of the first daemon's, and what the others know beyond that, each once.</summary>
    public static IEnumerable<Finding> For(string check, Examination examination) => examination.Cluster.Attention
        .Concat(examination.Reports.Skip(1).SelectMany(report => report.Cluster.Attention).Where(IsCurrent))
        .Where(item => CheckOf(item) == check)
        .DistinctBy(item => item.Problem)
        .Select(item => new Finding(SeverityOf(item), item.Problem, item.Remedy) { Cause = item.Cause });

    /// <summary>Whether a daemon reports a cause itself. One of 0.6.0 does not: the checks read its metrics instead.</summary>
    public static bool Has(this NodeReport report, string cause) => report.Cluster.Attention.Any(item => item.Cause == cause);

    public static string CheckOf(AttentionDocument item) => item.Cause switch
    {
        AttentionCauses.ConnectionRefused or AttentionCauses.NameNotResolved or AttentionCauses.LinkDown
            or AttentionCauses.LinkTls or AttentionCauses.LinkRejected or AttentionCauses.ListensOnLoopback
            or AttentionCauses.NotHeard => "links",
        AttentionCauses.NoFenceDevice or AttentionCauses.FenceNotProbed or AttentionCauses.FenceDegraded
            or AttentionCauses.FenceNotReady => "fencing",
        AttentionCauses.ClockRate => "clock",
        AttentionCauses.SlowDisk or AttentionCauses.LogDisk => "disk",
        AttentionCauses.CertificateExpired => "certificates",
        _ => "cluster",
    };

    // An item of 0.6.0 has no cause, and says "this node" without naming it.
    private static bool IsCurrent(AttentionDocument item) => item is { Stale: false, Cause: not null };

    private static Severity SeverityOf(AttentionDocument item) =>
        item is { Severity: AttentionSeverity.Serious } or { Cause: null, Subject: "quorum" }
            ? Severity.Serious
            : Severity.Warning;
}
