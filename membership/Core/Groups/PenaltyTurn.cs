using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// When the leader may propose a penalty whose deadline has passed. It first applies what its log held at the deadline: the
/// member's acknowledgement or report may be among that, and a fence, unlike an expulsion, is not refused as stale (L3).
/// </summary>
internal sealed class PenaltyTurn
{
    /// <summary>The pause before a proposal that had no effect is repeated.</summary>
    private static readonly TimeSpan s_proposeAgain = TimeSpan.FromSeconds(5);

    private MonotonicTime _notBefore = MonotonicTime.DistantPast;
    private LogIndex? _awaited;

    public bool TryTake(MemberPenalties penalties, MonotonicTime now)
    {
        if (now < _notBefore || !penalties.HasApplied(_awaited ??= penalties.LastIndex))
        {
            return false;
        }

        (_notBefore, _awaited) = (now + s_proposeAgain, null);
        return true;
    }
}
