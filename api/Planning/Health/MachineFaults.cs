using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Runtime;

namespace Cluster.Api.Planning;

/// <summary>
/// The faults of a certificate, a disk or a clock that make a node not healthy. A daemon judges itself by them, and clusterctl
/// judges a daemon of 0.6.0, which does not.
/// </summary>
public static class MachineFaults
{
    /// <summary>As the alert ClusterClockOff has it.</summary>
    private const double MaxClockError = 0.02;

    /// <summary>The faults of a node at a moment (UTC).</summary>
    public static IEnumerable<AttentionDocument> Of(string self, NodeCondition condition, DateTime now)
    {
        if (condition.CertificateNotAfter is { } end && end.UtcDateTime <= now)
        {
            yield return AttentionDocument.Of(
                AttentionSeverity.Serious,
                AttentionCauses.CertificateExpired,
                self,
                $"the certificate of {self} has expired",
                string.Create(CultureInfo.InvariantCulture, $"since {end:u}, a link that breaks does not come back"),
                $"where the CA is, run 'clusterctl pki renew-all --ca DIR --ssh root@{self}'; without quorum, name every node "
                    + "and add --without-quorum");
        }

        if (condition.LogTrouble is { } trouble)
        {
            yield return AttentionDocument.Of(
                AttentionSeverity.Serious,
                AttentionCauses.LogDisk,
                self,
                $"{self} can't prepare or delete log files",
                trouble,
                "free space on the disk of its data folder, but delete nothing in that folder; "
                    + "this clears only with the next write to the log, or for old files with the next snapshot");
        }

        if (Math.Abs(condition.ClockRate - 1) > MaxClockError)
        {
            yield return AttentionDocument.Of(
                AttentionSeverity.Warning,
                AttentionCauses.ClockRate,
                self,
                $"the clock of {self} runs too {(condition.ClockRate > 1 ? "fast" : "slow")}",
                string.Create(CultureInfo.InvariantCulture, $"its rate is {condition.ClockRate:0.00}, and leases rely on it"),
                "check its time service (chronyc tracking), and limit the slew rate ('maxslewrate 1000' in chrony.conf)");
        }
    }
}
