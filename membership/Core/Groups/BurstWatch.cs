using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to start large groups that collect joins and leaves. Each start lists all members, so one for each change
/// of a burst would cost every node the square of their number, and push the events of other groups out of the log.
/// </summary>
internal sealed class BurstWatch(NodeId self, ClusterState state, DutyLog log, LeaseGrantor grantor)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_repeatAfter = TimeSpan.FromSeconds(2);

    private MonotonicTime _nextAt = MonotonicTime.DistantPast;
    private (LogIndex Index, MonotonicTime Until) _proposedAfter;

    public void Tick(MonotonicTime now, long wallClockMs)
    {
        // Quick repeats would fill a log that commits nothing.
        if (now < _nextAt || (state.AppliedIndex == _proposedAfter.Index && now < _proposedAfter.Until) || !grantor.MayGrant(now))
        {
            return;
        }

        _nextAt = now + s_interval;
        foreach (GroupRecord group in state.Groups)
        {
            if (state.IsCollecting(group))
            {
                Command command = new()
                {
                    AtUnixMs = wallClockMs,
                    Proposer = self.Value,
                    RequiredLevel = FeatureLevels.Tolerance,
                    GroupsResume = new GroupsResume(),
                };
                _proposedAfter = log.TryPropose(command.ToByteArray(), now, out _)
                    ? (state.AppliedIndex, now + s_repeatAfter)
                    : _proposedAfter;
                return;
            }
        }
    }
}
