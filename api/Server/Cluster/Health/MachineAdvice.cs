using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Fencing.Watchdog;
using Cluster.Runtime;

namespace Cluster.Api.Server.Cluster;

/// <summary>What is wrong with the answering node's own machine: watchdog, address, certificate, clock and disk.</summary>
internal static class MachineAdvice
{
    private static readonly TimeSpan s_slowSync = TimeSpan.FromMilliseconds(250);

    public static IEnumerable<AttentionDocument> Watchdog(ClusterDocument view)
    {
        if (view.Watchdog is { Petted: false } watchdog)
        {
            yield return Advice.Serious(
                AttentionCauses.Watchdog,
                view.AnsweredBy,
                $"the watchdog of {view.AnsweredBy} is not petted ({Advice.Word(watchdog.Verdict)})",
                watchdog.Verdict == WatchdogVerdict.NoLease
                    ? "the machine is about to be reset, unless its lease returns in time"
                    : "the machine is about to be reset",
                "let it happen, and do not stop the watchdog: the other nodes rely on the reset");
        }
        else if (view.Watchdog is { PillDevices: { } devices, PillDevicesRead: { } read } && 2 * read <= devices)
        {
            yield return Advice.Warning(
                AttentionCauses.Watchdog,
                view.AnsweredBy,
                $"{view.AnsweredBy} reads only {read} of its {devices} poison-pill devices",
                "its watchdog resets it if it loses its lease too",
                "repair the devices or the paths to them; the daemon's log names the error");
        }
    }

    public static IEnumerable<AttentionDocument> Of(ClusterDocument view, LocalFacts facts)
    {
        (string self, NodeCondition condition) = (view.AnsweredBy, facts.Condition);

        // A proxy may forward to the loopback address: a peer that has connected disproves the finding.
        if (condition.LoopbackListener is { } listener && !facts.Peers.Values.Any(peer => peer.IsHeard))
        {
            yield return Advice.Serious(
                AttentionCauses.ListensOnLoopback,
                self,
                $"{self} listens on loopback, where no peer reaches it",
                listener,
                "map the name to the machine's real address in /etc/hosts, or configure that address; then restart clusterd");
        }

        if (ExposedGuard.Describe(facts.Exposure) is var (reason, remedy))
        {
            yield return Advice.Warning(AttentionCauses.Watchdog, self, $"{self} is not ready for self-fencing", reason, remedy);
        }

        if (facts.WatchdogShortfall is { } shortfall)
        {
            yield return Advice.Warning(
                AttentionCauses.Watchdog,
                self,
                $"the watchdog of {self} would reset it within the tolerance",
                shortfall.Reason,
                shortfall.Remedy(facts.Timing.Tolerance));
        }

        foreach (AttentionDocument fault in MachineFaults.Of(self, condition, facts.Now))
        {
            yield return fault;
        }

        if (condition.SyncDuration > s_slowSync)
        {
            yield return Advice.Warning(
                AttentionCauses.SlowDisk,
                self,
                $"the disk of {self} is slow",
                $"its latest log writes took {(long)condition.SyncDuration.TotalMilliseconds} ms each, "
                    + "which delays elections, joins and fencing",
                "find what else uses the disk, or give the data folder a disk of its own");
        }
    }
}
