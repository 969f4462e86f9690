using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// The no-quorum policy <c>stop</c>: a daemon that has run on for longer than the settings say, as a member that knows of no leader and has no lease, has told its
/// lock holders that their stays are over.
/// </summary>
internal sealed class NoQuorumChecker(World world) : Checker(world)
{
    private static readonly TimeSpan s_slack = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_stall = TimeSpan.FromMilliseconds(50);
    private readonly SortedDictionary<uint, (Daemon Daemon, MonotonicTime Since, MonotonicTime Last)> _lost = [];

    public override string Rule => "no-quorum";

    public override void Stepped(Daemon daemon)
    {
        MonotonicTime now = daemon.Machine.Clock.Now;
        bool isMember = daemon.Core.Incarnation != Incarnation.None;
        bool knowsOfQuorum = daemon.Core.LeaseDeadline > now || !daemon.Core.Log.Status.Leader.IsNone;
        uint number = daemon.Machine.Number;
        if (!isMember || knowsOfQuorum || daemon.Core.IsStoppedWithoutQuorum)
        {
            _lost.Remove(number);
            return;
        }

        // One that was held up counts anew.
        bool goesOn = _lost.TryGetValue(number, out (Daemon Daemon, MonotonicTime Since, MonotonicTime Last) lost) && lost.Daemon == daemon && now - lost.Last < s_stall;
        MonotonicTime since = goesOn ? lost.Since : now;
        _lost[number] = (daemon, since, now);
        QuorumPolicy policy = daemon.Core.Settings.Quorum;
        if (policy.NoQuorum == NoQuorumPolicy.Stop && now - since > policy.NoQuorumStopAfter + s_slack
            && now - since > daemon.Core.Settings.Timing.Tolerance + s_slack)
        {
            Fail($"{daemon.Machine.Name} has known of no quorum for {(now - since).TotalSeconds:F3} s and has not removed its lock holders from their groups");
        }
    }
}
