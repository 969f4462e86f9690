using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Wait-for-all. A cluster all of whose daemons were down is a new beginning: where the settings ask for it, nobody gets a lease and nobody is declared down before the leader
/// has heard every node whose life is not known to be over, or an operator says to go on without. Two machines that boot at once while the network between them is
/// down would otherwise each have the other switched off, for ever. A node is there as soon as its daemon answers, though it may not be able to join yet.
/// </summary>
/// <remarks>
/// The lives that were part of an assembled cluster are listed in the state, so a restart of some daemons, one after another, never asks for an assembly: as long as this
/// leader's own life or one that it hears in this tenure is on the list, some part of the cluster was alive all the time and has handed on what is going on. The
/// list is kept whether or not the settings ask for it, so that they can be changed while the cluster runs.
/// <para>
/// An operator's word that names no life, as no node can join before those who are missing are fenced, is kept by each process that hears it said, and by nothing else: it
/// ends with them, and can't outlive the start of the cluster that it was said about.
/// </para>
/// </remarks>
internal sealed class Assembly(
    MembershipOptions options, SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts, BootstrapRules rules,
    Func<Incarnation> ownLife, Predicate<MonotonicTime> mayGrant) : IDuty
{
    private readonly Proposal _proposal = new(log);
    private readonly SortedSet<ulong> _proposed = [];
    private MonotonicTime _lookAgainAt = MonotonicTime.DistantPast;
    private string _toldBy = "";
    private ulong _lastInherited = ulong.MaxValue;

    private bool IsAskedFor => settings.Values.Quorum is { WaitForAll: true } or { TwoNode: true };

    /// <summary>On the leader: whether leases may be granted and nodes be declared down.</summary>
    public bool IsComplete => !rules.ArePending && !WaitsForAll;

    private bool WaitsForAll => state.FeatureLevel >= FeatureLevels.Membership && IsAskedFor && !GoesOn;

    private bool IsToldToGoOn => _toldBy.Length > 0;

    /// <summary>The cluster was never wholly down since it was assembled, or since an operator said to go on without who is missing.</summary>
    private bool GoesOn => IsToldToGoOn || IsAssembledLifeHeard;

    /// <summary>A life that was part of the assembled cluster is heard: it was never wholly down since.</summary>
    private bool IsAssembledLifeHeard
    {
        get
        {
            foreach (NodeRecord node in state.Nodes)
            {
                if (IsHeard(node) && state.IsAssembled(node.Incarnation))
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>
    /// On the leader: whether there is nobody to wait for, although no life goes on that was part of an assembled cluster. Daemons may be there whose nodes can't join before
    /// their former lives are fenced: they are to be fenced then, as otherwise the cluster would wait for them and they for it.
    /// </summary>
    public bool IsEverybodyThere
    {
        get
        {
            foreach (NodeRecord node in state.Nodes)
            {
                if (IsExpected(node) && !IsThere(node))
                {
                    return false;
                }
            }

            return !rules.ArePending;
        }
    }

    /// <summary>
    /// On the leader: whether the target of an operation may be missing because that operation switched it off. The operation
    /// then continues while nodes are missing, since only it would record that the target is off, or switch it on (L2).
    /// </summary>
    public bool MayHaveSwitchedOff(FenceOperation operation, MonotonicTime now)
    {
        // A target that is merely slow to boot gets the startup grace.
        bool mayHave = now >= log.Status.LeaderSince + settings.Timing.StartupGrace
            && !IsThere(state.FindNode(operation.Node)!)
            && operation.Attempts.Any(MayHaveActed);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.AwaitSwitchedOff))
        {
            mayHave = false;
        }

        return mayHave;
    }

    /// <summary>The nodes that are waited for, by name; empty when nobody is.</summary>
    public IEnumerable<string> Missing()
    {
        if (!WaitsForAll)
        {
            yield break;
        }

        foreach (NodeRecord node in state.Nodes)
        {
            if (IsExpected(node) && !IsThere(node))
            {
                yield return node.Name;
            }
        }
    }

    /// <summary>
    /// Whether what is known of a node is from before the cluster was last assembled, and this process has not heard it since: with <see cref="StartupFencing.AskOperator"/> it
    /// is an operator's to say what becomes of it.
    /// </summary>
    public bool IsLeftToAnOperator(NodeRecord node)
    {
        if (Mutants.IsOn(options.Mutations, MembershipMutations.FenceUnasked))
        {
            return false;
        }

        return settings.Values.Quorum.StartupFencing == StartupFencing.AskOperator
            && state.FeatureLevel >= FeatureLevels.Membership
            && node.State == NodeLifeState.Up
            && node.Incarnation != ownLife()
            && (!state.IsAssembled(node.Incarnation) || !IsAssembledLifeHeard)
            && contacts.HeardAt(node.Id, node.Incarnation) is null
            && !HasJustJoined(node)
            && state.OpenOperation(node.Id, node.Incarnation) is null;
    }

    void IDuty.TenureBegan() => _lastInherited = log.Status.LastIndex.Value;

    /// <summary>
    /// An operator has said, while this process heard the leader of the term, to go on though no life could be named: this process was there, so that the cluster has not been
    /// wholly down since.
    /// </summary>
    public void GoOn(string who) => _toldBy = who;

    /// <summary>What says, in the name of an operator, to go on without the nodes that were not seen; it names no life while this node is no member.</summary>
    public Command ByOperator(string who)
    {
        ClusterAssemble assemble = new() { Who = who };
        if (ownLife() != Incarnation.None)
        {
            assemble.Incarnations.Add(ownLife().Value);
        }

        return new Command { RequiredLevel = FeatureLevels.Membership, ClusterAssemble = assemble };
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _lookAgainAt || state.FeatureLevel < FeatureLevels.Membership || rules.ArePending || !mayGrant(now))
        {
            return;
        }

        _lookAgainAt = now + settings.Timing.HeartbeatInterval;
        SortedSet<ulong> heard = [];
        bool isNew = false;
        bool isMissing = false;
        foreach (NodeRecord node in state.Nodes)
        {
            if (IsHeard(node))
            {
                heard.Add(node.Incarnation.Value);
                isNew |= !state.IsAssembled(node.Incarnation);
            }
            else
            {
                isMissing |= IsExpected(node) && !IsThere(node);
            }
        }

        bool isHeldBack = isMissing && IsAskedFor && !GoesOn;
        if (Mutants.IsOn(options.Mutations, MembershipMutations.AssembleWithoutAll))
        {
            isHeldBack = false;
        }

        if (isNew && !isHeldBack && (_proposal.IsDue(now) || !_proposed.IsSupersetOf(heard)))
        {
            // Who are the first to join after an operator's word are a new beginning in that operator's name: not all were seen.
            Propose(heard, isMissing && IsAskedFor && !IsAssembledLifeHeard ? _toldBy : "", now);
        }
    }

    private void Propose(SortedSet<ulong> heard, string who, MonotonicTime now)
    {
        ClusterAssemble assemble = new() { Who = who };
        assemble.Incarnations.AddRange(heard);
        if (_proposal.TryPropose(new Command { RequiredLevel = FeatureLevels.Membership, ClusterAssemble = assemble }, now))
        {
            _proposed.Clear();
            _proposed.UnionWith(heard);
        }
    }

    /// <summary>
    /// A device can act and still fail, so every attempt since the cold start counts. One that failed before it does not: in a
    /// power cut, the first machine to fail often takes its device with it, and is then to be waited for like any other.
    /// </summary>
    private bool MayHaveActed(FenceAttempt attempt) =>
        attempt.Action == AttemptAction.SwitchOff
        && (state.IsSinceAssembly(attempt.Executor, attempt.ExecutorIncarnation)
            || !attempt.Ended
            || attempt.Succeeded
            || AttemptFailures.IsInDoubt(attempt.Failure));

    /// <summary>Up, and this leader itself or one that asked it for a lease since it was elected: not one of whose life it only reads in the log.</summary>
    private bool IsHeard(NodeRecord node) =>
        node.State == NodeLifeState.Up
        && (node.Incarnation == ownLife() || contacts.HeardAt(node.Id, node.Incarnation) >= log.Status.LeaderSince);

    /// <summary>
    /// Its incarnation, which is a log index, began in this tenure, and its daemon answers. It may not have asked for a lease
    /// yet.
    /// </summary>
    private bool HasJustJoined(NodeRecord node) => node.Incarnation.Value > _lastInherited && IsThere(node);

    /// <summary>Heard, or its daemon answers this leader: a later process than that of the life which the state knows.</summary>
    private bool IsThere(NodeRecord node) => IsHeard(node) || node.Id == options.Self || log.HeardAt(node.Id) >= log.Status.LeaderSince;

    /// <summary>
    /// One of whom it is not known that it is stopped. Who left or is fenced may stay away; who was added and never came was never missed; and of one in
    /// maintenance that is down, or has left the vote to its peer, an operator knows.
    /// </summary>
    private bool IsExpected(NodeRecord node) => !node.IsLost && node.State switch
    {
        NodeLifeState.Up => !(node.IsSpared && settings.Values.Quorum.TwoNode && state.FeatureLevel >= FeatureLevels.Intent
            && state.Configuration.Voters.Length == 1 && !state.Configuration.IsVoter(node.Id)),
        NodeLifeState.Down => !node.IsMaintained,
        NodeLifeState.Absent => node.IsFounder,
        _ => false,
    };
}
