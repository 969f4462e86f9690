using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// A leader whose own node is to be fenced never carries that out itself, and may find nobody else: while no node is a member yet, only the one that leads acts. So that it does not
/// lead on for ever with everybody waiting for it, another voter is to lead, which can have it fenced.
/// </summary>
/// <remarks>
/// <para>Nothing of safety rests on this: leadership is handed over as an operator would (<see cref="IReplicatedLog.TryTransfer"/>), which keeps S2 by itself.</para>
/// <para>
/// It does not go to and fro: only a voter takes over whose own node nobody means to fence. While all are to be fenced this leader begins with the others, and who came back
/// from that can lead. Of two voters in two-node mode the other one takes over all the same: it goes on without this one, see <see cref="TwoNodeStandoff.CanGoOnWithout"/>.
/// Nobody takes over what has to wait whoever leads, see <see cref="FenceGovernor.WaitsUnderAnybody"/>: of two that are both to be fenced each would hand over to the other, and
/// neither would lead for long enough to see the window pass.
/// </para>
/// </remarks>
internal sealed class Abdication(NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, TwoNodeStandoff standoff)
{
    private static readonly TimeSpan s_tryAgain = TimeSpan.FromSeconds(1);
    private NodeId _tried;
    private MonotonicTime _notBefore = MonotonicTime.DistantPast;

    /// <summary>A new tenure begins.</summary>
    public void Reset()
    {
        _tried = NodeId.None;
        _notBefore = MonotonicTime.DistantPast;
    }

    /// <summary>Whether another voter is there whose own node nobody means to fence. While there is none, giving up would only have one after the other lead for a moment.</summary>
    public bool HasSuccessor(MonotonicTime now) => !Next(now).IsNone;

    /// <summary>Has another voter lead, one after the other, until one does.</summary>
    public void Tick(MonotonicTime now)
    {
        if (now < _notBefore || now < log.Status.LeaderSince + settings.Timing.LeaseBound)
        {
            // Members that could do it may not have asked this leader for their leases yet.
            return;
        }

        if (log.Configuration.Voters.Length == 2 && log.Has(EngineCapabilities.TwoNode))
        {
            _notBefore = now + s_tryAgain;
            standoff.HandOver(now);
        }
        else if (Next(now) is { IsNone: false } next)
        {
            _notBefore = now + s_tryAgain;
            _tried = next;
            log.PassLeadership(next, now);
        }
    }

    /// <summary>The next in the order of numbers after the one that was tried; again the first after the last; none where there is nobody.</summary>
    private NodeId Next(MonotonicTime now)
    {
        NodeId first = NodeId.None;
        foreach (NodeId voter in log.Configuration.Voters)
        {
            if (!CanTakeOver(voter, now))
            {
                continue;
            }

            if (voter > _tried)
            {
                return voter;
            }

            first = first.IsNone ? voter : first;
        }

        return first;
    }

    private bool CanTakeOver(NodeId voter, MonotonicTime now) =>
        voter != self
        && log.HeardAt(voter) > now - settings.Timing.ElectionTimeoutMin
        && state.FindNode(voter) is { } node
        && state.OpenOperation(voter, node.Incarnation) is null;
}
