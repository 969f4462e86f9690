using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Doctor;

/// <summary>What the daemons themselves report, as attention items and warnings, sorted into the doctor's checks.</summary>
internal static class Judgements
{
    /// <summary>All of the first daemon's, and what the others know beyond that, each once.</summary>
    public static IEnumerable<Finding> For(string check, Examination examination) => examination.Cluster.Attention
        .Concat(examination.Reports.Skip(1).SelectMany(report => report.Cluster.Attention).Where(IsCurrent))
        .Concat(examination.Reports
            .SelectMany(report => report.Warnings is null ? OlderDaemon.Faults(report, examination.Now) : []))
        .Where(item => CheckOf(item.Cause) == check)
        .DistinctBy(item => item.Problem)
        .Select(item => new Finding(SeverityOf(item), item.Problem, item.Remedy) { Cause = item.Cause })
        .Concat(Warnings(examination)
            .Where(item => CheckOf(item.Cause) == check)
            .Select(item => new Finding(SeverityOf(item), item.Problem, item.Remedy) { Cause = item.Cause }));

    public static string CheckOf(string? cause) => cause switch
    {
        AttentionCauses.ConnectionRefused or AttentionCauses.NameNotResolved or AttentionCauses.LinkDown
            or AttentionCauses.LinkTls or AttentionCauses.LinkRejected or AttentionCauses.ListensOnLoopback
            or AttentionCauses.NotHeard or AttentionCauses.CutOff or AttentionCauses.LinkMtu or AttentionCauses.LinkFlapping
            or WarningCauses.NameLookup or WarningCauses.RoundTrip => "links",
        AttentionCauses.NoFenceDevice or AttentionCauses.FenceNotProbed or AttentionCauses.FenceDegraded
            or AttentionCauses.FenceNotReady or AttentionCauses.NoFailover or WarningCauses.DeviceName => "fencing",
        WarningCauses.LateRenewals => "lease",
        AttentionCauses.ClockRate or WarningCauses.Paused or WarningCauses.NoRealtime => "clock",
        WarningCauses.MemoryNotLocked => "clock",
        AttentionCauses.DiskFull => "disk",
        AttentionCauses.SlowDisk or AttentionCauses.LogDisk or WarningCauses.DiskSpace or WarningCauses.SlowWrites => "disk",
        AttentionCauses.CertificateExpired or WarningCauses.PeerCertificate or WarningCauses.ApiCertificate
            or WarningCauses.PlainLinks => "certificates",
        _ => "cluster",
    };

    /// <summary>The warnings of all nodes, with one line for what they have in common.</summary>
    private static IEnumerable<WarningDocument> Warnings(Examination examination)
    {
        (string Node, WarningDocument Item)[] all =
        [
            .. from report in examination.Reports
               from item in report.Warnings ?? OlderDaemon.Warnings(report, examination.Lease, examination.Now)
               where report.HasLease || item.Cause != WarningCauses.LateRenewals
               select (report.Node, item),
        ];
        ILookup<string, string> nodes = all.ToLookup(each => each.Item.Cause, each => each.Node);
        return all.Select(each => MachineWarnings.Merged(each.Item.Cause, nodes[each.Item.Cause]) ?? each.Item).Distinct();
    }

    private static Severity SeverityOf(WarningDocument item) => item.Severity switch
    {
        WarningSeverity.Notice => Severity.Notice,
        WarningSeverity.Serious => Severity.Serious,
        _ => Severity.Warning,
    };

    // An item of 0.6.0 has no cause, and says "this node" without naming it.
    private static bool IsCurrent(AttentionDocument item) => item is { Stale: false, Cause: not null };

    private static Severity SeverityOf(AttentionDocument item) =>
        item is { Severity: AttentionSeverity.Serious } or { Cause: null, Subject: "quorum" }
            ? Severity.Serious
            : Severity.Warning;
}
