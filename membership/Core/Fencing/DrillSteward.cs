using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's part in a fencing drill: it hears the other members and times each phase. A new leader starts the clock of the
/// phase again, so a timeout is never early.
/// </summary>
internal sealed class DrillSteward(
    SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts, LeaseGrantor grantor,
    TimeSpan releaseWait) : IDuty
{
    /// <summary>Room for an election and for a lost executor's report.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(30);

    private readonly Proposal _proposal = new(log);
    private (ulong Drill, DrillPhase Phase, Term Term) _watched;
    private MonotonicTime _since;

    bool IDuty.IsIdle => state.Drills.Running is null;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (state.Drills.Running is not { } drill || !grantor.MayGrant(now))
        {
            return;
        }

        if (_watched != (drill.Id, drill.Phase, log.Status.Term))
        {
            _watched = (drill.Id, drill.Phase, log.Status.Term);
            _since = now;
            _proposal.RepeatAt(now);
        }

        if (_proposal.IsDue(now)
            && StepOf(drill, state.FindNode(new NodeId(drill.Request.Node))!, now, host.Incarnation) is { } step)
        {
            _proposal.Propose(new Command { RequiredLevel = FeatureLevels.EarnedEvidence, DrillStep = step }, now);
        }
    }

    private DrillStep? StepOf(FenceDrill drill, NodeRecord node, MonotonicTime now, Incarnation ownLife)
    {
        // A message that was sent before the power was cut can arrive late, and a power supply takes a moment to run down.
        MonotonicTime after = drill.Phase == DrillPhase.DrillChecking ? _since + settings.Timing.Lease : _since;
        IEnumerable<NodeRecord> unheard = state.Nodes.Where(other =>
            other != node
            && other.State == NodeLifeState.Up
            && !(other.Incarnation == ownLife ? now >= after : contacts.HeardAt(other.Id, other.Incarnation) >= after));
        bool isDone = drill.Phase switch
        {
            DrillPhase.DrillDraining => DrillRules.WhyNotDrained(node, state) is null && !unheard.Any(),
            DrillPhase.DrillChecking => !unheard.Any(),
            _ => false,
        };
        if (isDone)
        {
            return new DrillStep { Drill = drill.Id, Phase = drill.Phase };
        }

        TimeSpan timeout = TimeoutOf(drill, node);
        return now - _since <= timeout ? null : new DrillStep
        {
            Drill = drill.Id,
            Phase = drill.Phase,
            TimedOutMs = (uint)Math.Min(timeout.TotalMilliseconds, uint.MaxValue),
            Unheard = { unheard.Select(other => other.Name) },
        };
    }

    private TimeSpan TimeoutOf(FenceDrill drill, NodeRecord node) => drill.Phase switch
    {
        DrillPhase.DrillDraining => TimeSpan.FromMilliseconds(drill.Request.DrainTimeoutMs),
        DrillPhase.DrillFencing => (2 * (AttemptSpan(drill, node) + (4 * settings.Timing.LeaseBound))) + s_margin,
        DrillPhase.DrillChecking =>
            settings.Timing.StartupGrace + settings.Timing.Tolerance + (4 * settings.Timing.LeaseBound) + s_margin,
        _ => TimeSpan.FromMilliseconds(drill.Request.BootTimeoutMs) + (node.HasWorkload ? releaseWait : TimeSpan.Zero),
    };

    private TimeSpan AttemptSpan(FenceDrill drill, NodeRecord node)
    {
        TimeSpan ordinary = settings.Fencing.AttemptDeadline + SelfFencingDeadline.ExtraFor(node, settings.Timing);
        return state.Topology.LevelsOf(node).FirstOrDefault(each => each.Number == drill.Level.Number) is { } level
            ? state.Topology.DeadlineOf(level, AttemptAction.SwitchOff, node, settings.Values)
                + TimeSpan.FromMilliseconds(state.Topology.DelayOf(level, node.Name).MostMs)
            : ordinary;
    }
}
