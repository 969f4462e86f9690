using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>
/// Finds the peers that one lock space's kernel can't reach although its controller can, as when a firewall blocks only the
/// kernel's port. A kernel would take a probe for its peer, so its own connections are watched instead.
/// </summary>
internal sealed class KernelLinks
{
    // The kernel walks all its sockets for each look.
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_unreachableAfter = TimeSpan.FromSeconds(10);

    private Dictionary<MemberId, MonotonicTime> _failingSince = [];
    private MonotonicTime _lookedAt = MonotonicTime.DistantPast;

    /// <summary>Adds those peers to what the controller's own links show.</summary>
    public MemberReport AddTo(MemberReport report, Space? space, Func<string, bool> isKernelCutFrom, MonotonicTime now)
    {
        if (space is not { Use: KernelUse.Mounted })
        {
            _failingSince.Clear();
        }
        else if (now >= _lookedAt + s_interval)
        {
            _lookedAt = now;
            _failingSince = space.Nodes.Values
                .Where(peer => peer.Member != 0 && peer.Member != space.Member.Value && isKernelCutFrom(peer.Address))
                .Select(peer => new MemberId(peer.Member))
                .Except(report.Unreachable)
                .ToDictionary(member => member, member => _failingSince.GetValueOrDefault(member, now));
        }

        // Awaiting such a peer would get one end fenced, and no witness can tell which end is at fault (L3).
        return new MemberReport([.. report.Unreachable.Union(FailingFor(s_unreachableAfter))], report.Awaited);
    }

    private IEnumerable<MemberId> FailingFor(TimeSpan span) =>
        _failingSince.Where(each => _lookedAt - each.Value >= span).Select(each => each.Key);
}
