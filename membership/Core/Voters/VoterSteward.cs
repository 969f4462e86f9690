using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The leader's care for who takes part in the log: every listed node gets the log, some of them vote. One change at a time, each finished by the engine, whoever
/// leads then; see <see cref="VoterPlan"/>.
/// </summary>
internal sealed class VoterSteward(
    NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, LeaseGrantor grantor, QuorumGuard guard,
    MembershipMutations mutations, BootstrapRules rules, LogStallWatch stalls) : IDuty
{
    private static readonly TimeSpan s_pauseAfterRefusal = TimeSpan.FromSeconds(1);
    private readonly SortedDictionary<NodeId, (Incarnation Life, MonotonicTime Since)> _absent = [];
    private MonotonicTime _lookAgainAt = MonotonicTime.DistantPast;
    private MonotonicTime _wantedSince = MonotonicTime.DistantPast;
    private MonotonicTime _changedAt = MonotonicTime.DistantPast;
    private LogIndex _wantedAt;
    private ConfigurationChange? _wanted;

    /// <summary>Why the engine did not begin the last change that was wanted; empty when it did.</summary>
    public string Refusal { get; private set; } = "";

    /// <summary>A new tenure begins: who was seen to be away is seen anew.</summary>
    void IDuty.TenureBegan()
    {
        _absent.Clear();
        _wanted = null;
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        // While the rules are pending, it is not known which nodes are arbiters.
        if (now < _lookAgainAt || state.FeatureLevel < FeatureLevels.Membership || rules.ArePending || !grantor.MayGrant(now))
        {
            return;
        }

        _lookAgainAt = now + settings.Timing.HeartbeatInterval;
        NoteAbsences(now);
        if (log.Configuration.IsJoint || log.ConfigurationIndex > log.Status.CommitIndex || log.ConfigurationIndex > state.AppliedIndex)
        {
            return;
        }

        if (Decide(now) is { } change)
        {
            log.TryChangeConfiguration(change, now, out _, out string refusal);
            Refusal = refusal;
            _changedAt = now;
            _lookAgainAt = refusal.Length == 0 ? _lookAgainAt : now + s_pauseAfterRefusal;
        }
    }

    /// <summary>
    /// The change to begin now. One that is wanted is begun once those whose votes decide it have answered since: a voter that was lost for good a moment ago, whose silence says nothing
    /// yet, would leave it unfinished for ever.
    /// </summary>
    private ConfigurationChange? Decide(MonotonicTime now)
    {
        ConfigurationChange? wanted = Plan(now, MonotonicTime.DistantPast, LogIndex.Zero);
        if (wanted is null || wanted != _wanted)
        {
            _wanted = wanted;
            _wantedSince = now;
            _wantedAt = state.AppliedIndex;
            return null;
        }

        return Plan(now, _wantedSince, _wantedAt) == wanted ? wanted : null;
    }

    private ConfigurationChange? Plan(MonotonicTime now, MonotonicTime since, LogIndex stored) => new VoterPlan(
        state,
        log.Configuration,
        settings.Values.Quorum,
        self,
        node => Runs(node, now) && (node == self || log.HeardAt(node) > since),
        node => IsCaughtUp(node, stored),
        node => IsAway(node, now))
    {
        Mutations = mutations,
        HasLostLog = log.HasLostLog,
        CanSwap = log.Has(EngineCapabilities.JointChanges),
        IsSettled =
            now > MonotonicTime.Max(_changedAt, log.Status.LeaderSince) + (VoterSpread.LinkTimePerNode * state.Nodes.Count),
    }.Next();

    /// <summary>
    /// The engine tolerates a lag, so a node whose disk hangs would pass on the strength of its old log.
    /// </summary>
    private bool IsCaughtUp(NodeId learner, LogIndex stored) => log.IsCaughtUp(learner)
        && !stalls.IsStillSyncing(learner, stored)
        && stalls.Current?.Nodes.Contains(new StalledNode(learner, LogStallCause.FollowerDisk)) != true;

    private bool Answers(NodeId node, MonotonicTime now) => log.HeardAt(node) > now - settings.Timing.ElectionTimeoutMin;

    /// <summary>
    /// Whether a node's vote may be counted on when a change is decided on: what it answered before it was switched off, or before this leader led, does not say that it will
    /// answer again.
    /// </summary>
    private bool Runs(NodeId node, MonotonicTime now) => guard.Runs(node, now) && log.HeardAt(node) >= log.Status.LeaderSince;

    /// <summary>Since when each node whose life is over has not answered.</summary>
    private void NoteAbsences(MonotonicTime now)
    {
        foreach (NodeRecord node in state.Nodes)
        {
            bool isOver = node.State is NodeLifeState.Fenced or NodeLifeState.Left;
            if (Mutants.IsOn(mutations, MembershipMutations.DemoteUnfenced))
            {
                isOver |= node.State == NodeLifeState.Down;
            }

            if (!isOver || Answers(node.Id, now))
            {
                _absent.Remove(node.Id);
            }
            else if (!_absent.TryGetValue(node.Id, out (Incarnation Life, MonotonicTime Since) absent) || absent.Life != node.Incarnation)
            {
                _absent[node.Id] = (node.Incarnation, now);
            }
        }
    }

    private bool IsAway(NodeId node, MonotonicTime now) =>
        _absent.TryGetValue(node, out (Incarnation Life, MonotonicTime Since) absent)
        && now > absent.Since + settings.Values.Quorum.LastManStandingWindow;
}
