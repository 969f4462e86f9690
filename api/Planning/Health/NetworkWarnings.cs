using Cluster.Api.Contract;
using Cluster.Membership;
using Cluster.Runtime;
using Cluster.Transport;
using static System.FormattableString;

namespace Cluster.Api.Planning;

/// <summary>Where a lease or a fence depends on something slow in the network.</summary>
public static class NetworkWarnings
{
    private const int MaxListed = 5;
    private static readonly TimeSpan s_slowLookup = TimeSpan.FromSeconds(1);

    /// <summary>The voters whose promise to a leader expires before their next answer arrives, over every path.</summary>
    public static IReadOnlyList<string> Distant(IEnumerable<PeerLinkStatus> voters, MembershipTiming timing) =>
    [
        .. from voter in voters
           let roundTrip = voter.Paths.Where(path => path.LastHeard < timing.Lease).Min(path => path.RoundTrip)
           where roundTrip + timing.HeartbeatInterval > timing.ElectionTimeoutMin / timing.ClockRateBound
           select voter.Name,
    ];

    internal static IEnumerable<WarningDocument> Of(string node, MachineReadings readings)
    {
        string[] names = [.. readings.Names.Where(name => name.IsInUse).Select(Trouble).OfType<string>()];
        if (names.Length > 0)
        {
            yield return new(
                WarningCauses.NameLookup,
                WarningSeverity.Warning,
                $"name lookups on {node} fail or are slow, so it finds a new address late or never: {List(names)}",
                "check the name servers in /etc/resolv.conf, or put the names into /etc/hosts");
        }

        if (readings.UncachedDevices.Count > 0)
        {
            yield return new(
                WarningCauses.DeviceName,
                WarningSeverity.Notice,
                $"each fence by {List(readings.UncachedDevices)} waits for a name lookup, which the agent makes by itself",
                "give the device an IP address, or make sure that its name is in /etc/hosts on every node");
        }

        if (readings.DistantVoters.Count > 0)
        {
            yield return new(
                WarningCauses.RoundTrip,
                WarningSeverity.Warning,
                $"round trips from {node} to {List(readings.DistantVoters)} are too long for the timing: "
                    + "a leader that needs those votes grants leases late or never",
                "find what delays the network, or choose the timing profile wan");
        }
    }

    private static string? Trouble(NameStatus name) => name switch
    {
        { HasFailed: true, Addresses: [var kept, ..] } => $"{name.Host} (fails; still using {kept})",
        { HasFailed: true } => $"{name.Host} (fails; no address)",
        _ => name.Duration > s_slowLookup ? Invariant($"{name.Host} ({name.Duration.TotalSeconds:0.0} s)") : null,
    };

    private static string List(IReadOnlyList<string> items) =>
        string.Join(", ", items.Take(MaxListed)) + (items.Count > MaxListed ? $" and {items.Count - MaxListed} more" : "");
}
