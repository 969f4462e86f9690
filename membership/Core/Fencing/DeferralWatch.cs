using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Ends the deferred fence for a late holder once its daemon stops asking. The state sees the end of all other causes.
/// </summary>
internal sealed class DeferralWatch(ClusterState state, DutyLog log, LeaseGrantor grantor) : IDuty
{
    /// <summary>The daemon asks every 5 s.</summary>
    private static readonly TimeSpan s_lapse = TimeSpan.FromSeconds(15);

    private readonly Proposal _proposal = new(log);
    private readonly SortedDictionary<ulong, (ulong Request, MonotonicTime At)> _seen = [];

    /// <summary>Whether a deferred operation ends unless its request is repeated.</summary>
    public static bool Lapses(FenceOperation operation) => operation.Cause == FenceCause.LateHolder;

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _seen.Clear();

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (state.DeferredOperations.Count == 0 || !grantor.MayGrant(now))
        {
            _seen.Clear();
            return;
        }

        foreach (FenceOperation operation in state.DeferredOperations.Where(Lapses))
        {
            if (!_seen.TryGetValue(operation.Id.Value, out var seen) || seen.Request != operation.RequestedIndex)
            {
                _seen[operation.Id.Value] = (operation.RequestedIndex, now);
            }
            else if (now >= seen.At + s_lapse && _proposal.IsDue(now))
            {
                FenceHold end = new() { Operation = operation.Id.Value, Cause = operation.Hold, Released = true };
                _proposal.Propose(new Command { RequiredLevel = FeatureLevels.Gate, FenceHold = end }, now);
            }
        }
    }
}
