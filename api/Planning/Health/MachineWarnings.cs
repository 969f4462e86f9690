using Cluster.Api.Contract;
using Cluster.Runtime;
using static System.FormattableString;

namespace Cluster.Api.Planning;

/// <summary>
/// The signs of coming trouble on a machine, with the bounds of the alerts. A daemon judges itself by them, and clusterctl judges
/// a daemon of 0.7.0 or earlier, which does not.
/// </summary>
public static class MachineWarnings
{
    private const double MinFreeShare = 0.1;
    private const double MaxSlowShare = 0.01;
    private const int CertificateWarningDays = 21;
    private const int CertificateSeriousDays = 3;

    /// <summary>Among fewer syncs, a slow one is chance.</summary>
    private const int MinSyncs = 100;

    /// <summary>The warnings of a node.</summary>
    public static IReadOnlyList<WarningDocument> Of(
        string node,
        MachineReadings readings,
        (TimeSpan Lease, TimeSpan Tolerance) timing,
        DateTimeOffset? apiCertificateNotAfter,
        DateTimeOffset now)
    {
        TimeSpan? peer = readings.PeerCertificateNotAfter - now;
        WarningDocument?[] all =
        [
            LateRenewals(node, readings.LateRenewals),
            Paused(node, "heartbeat thread", readings.MaxPause.Heartbeat, timing.Lease, timing.Tolerance),
            Paused(node, "garbage collection", readings.MaxPause.Collector, timing.Lease, timing.Tolerance),
            readings.IsRealtime ? null : NoRealtime(node),
            MemoryNotLocked(node, readings.UnlockedDaemons),
            DiskSpace(node, readings.DiskBytes.Free, readings.DiskBytes.Total),
            SlowWrites(node, readings.Syncs.Slow, readings.Syncs.Total),

            // Once it has expired, it is one of the MachineFaults.
            peer > TimeSpan.Zero ? Certificate(WarningCauses.PeerCertificate, node, node, peer) : null,
            Certificate(WarningCauses.ApiCertificate, node, $"{node}'s API", apiCertificateNotAfter - now),
            readings.HasPlainLinks ? PlainLinks(node) : null,
        ];
        return [.. all.OfType<WarningDocument>(), .. NetworkWarnings.Of(node, readings)];
    }

    /// <summary>One warning for several nodes; null if the cause has figures of each node.</summary>
    public static WarningDocument? Merged(string cause, IEnumerable<string> nodes) => cause switch
    {
        WarningCauses.NoRealtime => NoRealtime(string.Join(", ", nodes)),
        WarningCauses.PlainLinks => PlainLinks(string.Join(", ", nodes)),
        _ => null,
    };

    private static WarningDocument? LateRenewals(string node, long count) => count == 0 ? null : new(
        WarningCauses.LateRenewals,
        WarningSeverity.Notice,
        $"since its start {node} has renewed its lease {count} times with less than a quarter of it left",
        "if that continues, look for a busy machine or a slow network: a node grants nothing while its lease is expired");

    private static WarningDocument? Paused(string node, string where, TimeSpan pause, TimeSpan lease, TimeSpan tolerance) =>
        pause < lease / 2 ? null : new(
            WarningCauses.Paused,
            pause < tolerance / 2 ? WarningSeverity.Notice : WarningSeverity.Warning,
            Invariant($"{node} was paused for {pause.TotalMilliseconds:0} ms once since its start ({where}); ")
                + Invariant($"a lease lasts {lease.TotalMilliseconds:0} ms"),
            "the machine is overloaded, or its hypervisor pauses it: reduce the load, "
                + "and keep timing.tolerance above twice such a pause");

    private static WarningDocument NoRealtime(string nodes) => new(
        WarningCauses.NoRealtime,
        WarningSeverity.Notice,
        $"heartbeats of {nodes} have no real-time priority: a busy machine can delay them",
        "give the daemon CAP_SYS_NICE, in systemd LimitRTPRIO=1");

    private static WarningDocument? MemoryNotLocked(string node, IReadOnlyList<string> names) => names.Count == 0 ? null : new(
        WarningCauses.MemoryNotLocked,
        WarningSeverity.Notice,
        $"the memory of {string.Join(" and ", names)} on {node} is not locked: a shortage of memory can stall it for seconds",
        "grant CAP_IPC_LOCK, in systemd LimitMEMLOCK=infinity, and restart the service");

    private static WarningDocument? DiskSpace(string node, double free, double total) =>
        total == 0 || free / total >= MinFreeShare ? null : new(
            WarningCauses.DiskSpace,
            WarningSeverity.Warning,
            Invariant($"{free / total * 100:0.0} % of the disk of {node}'s data folder are free ({free / 1e9:0.0} GB)"),
            "make room, but never delete anything in the data folder: "
                + "when the disk is full the daemon exits and its node is fenced");

    private static WarningDocument? SlowWrites(string node, double slow, double total) =>
        total < MinSyncs || slow / total <= MaxSlowShare ? null : new(
            WarningCauses.SlowWrites,
            WarningSeverity.Warning,
            Invariant($"{slow / total * 100:0.0} % of the writes of {node}'s log took longer than 100 ms since its start"),
            "give the data folder a disk of its own, with a cache that survives a loss of power");

    private static WarningDocument? Certificate(string cause, string node, string owner, TimeSpan? left) =>
        left is not { TotalDays: < CertificateWarningDays and var days } ? null : new(
            cause,
            days < CertificateSeriousDays ? WarningSeverity.Serious : WarningSeverity.Warning,
            days <= 0
                ? $"the certificate of {owner} has expired: callers refuse it"
                : Invariant($"the certificate of {owner} expires in {days:0.0} days"),
            $"where the CA is, run 'clusterctl pki renew-all --ca DIR --ssh root@{node}', or 'clusterctl pki renew' for a "
                + "separate certificate of the API; nothing is restarted. If a CA of its chain expires first, replace that");

    private static WarningDocument PlainLinks(string nodes) => new(
        WarningCauses.PlainLinks,
        WarningSeverity.Notice,
        $"links of {nodes} are neither encrypted nor authenticated: any host that reaches their port can impersonate a node",
        "give every node a certificate (peerTls), unless the network is the cluster's own");
}
