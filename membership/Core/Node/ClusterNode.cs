using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// One node of the cluster as a pure state machine: the replicated log, the state built from it, and this node's duties (join, lease,
/// detector, fencing). The shell calls one input at a time, carries out <see cref="Effects"/>, clears them, and goes on.
/// </summary>
public sealed partial class ClusterNode
{
    private readonly MembershipOptions _options;
    private readonly DutyLog _dutyLog;
    private readonly IDuty[] _duties;
    private readonly Func<Command, ulong> _submit;
    private readonly PendingRequests _requests;
    private readonly Contacts _contacts = new();
    private readonly CatchUpWatch _catchUps;
    private readonly BootstrapRules _rules;
    private readonly Assembly _assembly;
    private readonly AssemblyNews _assemblyNews;
    private readonly LeaseGrantor _grantor;
    private readonly FormerLeases _formerLeases;
    private readonly LateUnfencing _lateUnfencing;
    private readonly LateSwitchOffs _lateSwitchOffs;
    private readonly LeaseHolder _holder;
    private readonly Detector _detector;
    private readonly KubeletWatch _kubelets;
    private readonly KubeletWatch _peerKubelet;
    private readonly PairMaintenance _maintenance;
    private readonly PairTurns _turns;
    private readonly TwoNodeStandoff _standoff;
    private readonly FenceSupervisor _supervisor;
    private readonly MemberWatch _members;
    private readonly CutWatch _cutWatch;
    private readonly MemberPenalties _penalties;
    private readonly CutProber _cutProber;
    private readonly NoQuorumStop _stop;
    private readonly VoterSteward _voters;
    private readonly Timekeeper _timekeeper;
    private readonly SettingsInForce _settings;
    private readonly Joiner _joiner;
    private readonly LastVote _lastVote;
    private readonly Resumer _resumer;
    private readonly RestartAnnouncer _restart;
    private readonly GuardTeller _guard;
    private readonly GuardExtender _extender;
    private readonly WorkloadSteward _workloads;
    private readonly AttemptOrders _orders;
    private readonly Compactor _compactor;
    private readonly DeviceWitness _witness;
    private readonly PowerInquiry _inquiry;
    private readonly EvidenceJudge _evidence;
    private readonly LogStallWatch _stalls;
    private readonly PeerDispatcher _dispatcher;
    private readonly WaitReporter _waits;
    private MonotonicTime _lastSeen;
    private Term _leading;
    private bool _isMember;
    private bool _hasLeft;
    private ulong _peersTold;

    /// <summary>Makes a node over a freshly opened log.</summary>
    /// <param name="options">What this node is, and what it begins with.</param>
    /// <param name="log">The engine.</param>
    /// <param name="now">This machine's clock.</param>
    /// <param name="wallClockMs">Unix milliseconds. What this node asks for before its first tick bears it, and a join token is good or not by it.</param>
    /// <exception cref="ArgumentException">The options do not fit together; the message says how.</exception>
    /// <exception cref="InvalidOperationException">The snapshot that the log begins with does not fit the configured nodes.</exception>
    /// <exception cref="FeatureLevelException">The snapshot that the log begins with is of a feature level beyond this build's.</exception>
    public ClusterNode(MembershipOptions options, IReplicatedLog log, MonotonicTime now, long wallClockMs)
    {
        _options = options;
        Log = log;
        State = new ClusterState(options.Nodes, options.Mutations, options.FeatureLevel)
        {
            Engine = log.Traits,
            RestartMutations = options.RestartMutations,
            KernelMutations = options.KernelMutations,
            ForgettingMutations = options.ForgettingMutations,
            ToleranceMutations = options.ToleranceMutations,
        };
        _settings = new SettingsInForce(options, State);
        if (SettingsRules.Validate(_settings.Configured) is { Count: > 0 } problems)
        {
            throw new ArgumentException($"the configured settings conflict: {string.Join("; ", problems)}", nameof(options));
        }

        if (State.FindNode(options.Self) is null && options.Name.Length == 0)
        {
            throw new ArgumentException($"this node (number {options.Self.Value}) is not among the configured nodes; add it or correct its number");
        }

        _peersTold = State.PeersVersion;
        _dutyLog = new DutyLog(options.Self, log) { WallClockMs = wallClockMs };
        _requests = new PendingRequests(options.Self, options.Nonce | 1, options.Timing, log, _dutyLog, MayGo);
        _submit = SubmitInternal;
        _reads = new ReadBarriers(_dutyLog, options.Mutations);
        _formerLeases = new FormerLeases(State, _settings);
        _rules = new BootstrapRules(options, _settings, State);
        _assembly = new Assembly(
            options, _settings, State, _dutyLog, _contacts, _rules, () => Incarnation, at => _grantor!.MayGrant(at));
        _assemblyNews = new AssemblyNews(State, _dutyLog, _reads, _contacts, _assembly);
        _grantor = new LeaseGrantor(options.Self, _settings, State, _dutyLog, _contacts, _assembly, options.Mutations);
        _holder = new LeaseHolder(options.Self, _settings, State, _dutyLog, options.Mutations, _grantor);
        _kubelets = new KubeletWatch(_settings, State, Effects.KubeletProbes);
        _peerKubelet = new KubeletWatch(_settings, State, Effects.KubeletProbes);
        Allowances allowances = new(options, _settings, State, _dutyLog, _contacts, _assembly, _kubelets, now);
        ShutdownOrder shutdown = new(_settings, State);
        _detector = new Detector(
            options.Self, options, _settings, State, _dutyLog, _contacts, _grantor, _formerLeases, allowances, shutdown);
        _catchUps = new CatchUpWatch(_settings, State, _dutyLog, _contacts);
        TargetLevels levels = new(options, _settings, State);
        AttemptPlanner planner = new(options.Self, options, _settings, State, _contacts, levels, _grantor);
        Listener listener = new(options.Self, _settings, State);
        _witness = new DeviceWitness(options.Self, State, listener, options.Mutations);
        _inquiry = new PowerInquiry(options, State, _dutyLog, levels, _witness);
        _lateUnfencing = new LateUnfencing(State, _settings, planner, options.Mutations);
        _lateSwitchOffs = new LateSwitchOffs(State, planner);
        _workloads = new WorkloadSteward(options, State);
        PeerSilence silence = new(options.Self, _settings, State, _dutyLog, _contacts);
        _maintenance = new PairMaintenance(options.Self, _settings, State, _dutyLog, _reads, _grantor, now);
        _turns = new PairTurns(options, _settings, State, _dutyLog, levels, silence, now);
        _standoff = new TwoNodeStandoff(
            options, _settings, State, _dutyLog, new TwoNodeLog(log), _grantor, _holder, _contacts, _formerLeases, levels,
            silence, _turns, new ReleasedTurns(options, _settings, State, silence), _inquiry, _peerKubelet, shutdown, _maintenance);
        _stalls = new LogStallWatch(options.Self, _settings, State, _dutyLog, options.Mutations);
        QuorumGuard guard = new(_dutyLog, _settings, State, _stalls);
        _supervisor = new FenceSupervisor(
            options.Self, options, _settings, State, _dutyLog, _grantor, _assembly, _standoff, planner, guard, _kubelets,
            _lateUnfencing, _workloads, _lateSwitchOffs);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.ActBeforeCommit))
        {
            _supervisor.Ahead = Effects.FenceOrders;
        }

        MemberPenalties penalties = _penalties = new(State, _settings, _dutyLog, options.Mutations);
        GroupSupervisor groups = new(State, _grantor, penalties, options.Mutations);
        _cutWatch = new CutWatch(State, _settings, penalties, _grantor);
        _cutProber = new CutProber(options.Self, State);
        _members = new MemberWatch(State, options.Mutations);
        _voters = new VoterSteward(options.Self, _settings, State, _dutyLog, _grantor, guard, options.Mutations, _rules, _stalls);
        HandoverSteward handovers = new(options.Self, _settings, State, _dutyLog, _contacts, _grantor);
        _joiner = new Joiner(options, State, _dutyLog, Effects);
        _lastVote = new LastVote(options, _settings, State, shutdown, IsGuarded);
        _resumer = new Resumer(options, State, _dutyLog, now, _joiner);
        _restart = new RestartAnnouncer(options.Self, _settings, State, _dutyLog, _holder);
        _guard = new GuardTeller(options, State);
        _extender = new GuardExtender(State, _holder, IsGuarded);
        _orders = new AttemptOrders(options, _settings, State, _grantor, _holder, planner, _standoff);
        _evidence = new EvidenceJudge(State, _settings, _witness, listener, options.Mutations, ReportAttempt);
        _compactor = new Compactor(options.Compaction, options.Nonce, State, _dutyLog);
        _stop = new NoQuorumStop(_settings, options);
        _timekeeper = new Timekeeper(
            options.StoredTiming ?? StoredTiming.Configured(options.Timing), State, _settings, _dutyLog, now);
        _dispatcher = new PeerDispatcher(
            options, log, Effects, _contacts, _grantor, _holder, _detector, listener, handovers, _standoff, _turns, _stalls,
            _catchUps);
        _waits = new WaitReporter(State, log, _assembly, _stalls, _standoff, groups, _supervisor);

        // The order decides that of messages, requests and proposals.
        _duties =
        [
            _timekeeper,
            _evidence,
            _witness,
            _requests,
            _reads,
            _holder,
            _resumer,
            _restart,
            _stop,
            _orders,
            shutdown,
            _maintenance,
            _standoff,
            _turns,
            _inquiry,
            new CopyWatch(_settings, State, _dutyLog, _contacts, _grantor),
            _detector,
            _supervisor,
            new Unfencer(State, _dutyLog, _grantor, planner),
            new StabilityWatch(State, _dutyLog, _grantor),
            new DeferralWatch(State, _dutyLog, _grantor),
            new CancelWatch(_settings, State, _dutyLog, _grantor, planner),
            new HungDiskWatch(State, penalties, _grantor),
            new AbandonedServiceWatch(options, State, penalties, _grantor),
            new MaintenanceSteward(State, _members, _dutyLog),
            new EmptyGroupWatch(State, _dutyLog, _grantor),
            new BurstWatch(State, _dutyLog, _grantor),
            new SetAsideWatch(State, _settings, _dutyLog, _grantor),
            new DrillSteward(_settings, State, _dutyLog, _contacts, _grantor, options.ReleaseWait),
            new FeatureSteward(options, _settings, State, _dutyLog, _grantor),
            _assembly,
            groups,
            _members,
            _cutWatch,
            _cutProber,
            _voters,
            handovers,
            new SettingsSteward(options, State, _settings, _dutyLog, _grantor, _rules),
            _workloads,
            _guard,
            _extender,
            _lastVote,
            _joiner,
            _stalls,
        ];
        _lastSeen = now;

        // An engine that starts from a snapshot hands it out at once: a state that does not fit this configuration or this build stops the start.
        Drain(now);
        TakeRestartPoint(now);
        if (EngineRules.RefusalOf(State, _settings.Values) is { } lack)
        {
            throw new ArgumentException(lack);
        }
    }

    /// <summary>What is to be carried out since the owner last cleared it.</summary>
    public NodeEffects Effects { get; } = new();

    /// <summary>The replicated state as far as it is applied here. Read only.</summary>
    public ClusterState State { get; }

    /// <summary>The nodes that the cluster began with: every replica begins with them, so a node that is added later is told them.</summary>
    public IReadOnlyList<ConfiguredNode> Founders => _options.Nodes;

    /// <summary>The engine. Read only: its status is what the API shows.</summary>
    public IReplicatedLog Log { get; }

    /// <summary>Which engine the node runs on, and what that can do.</summary>
    public EngineTraits Engine => Log.Traits;

    /// <summary>The settings that this node goes by: those of <see cref="State"/> once it has any, its own configuration before.</summary>
    public ClusterSettings Settings => _settings.Values;

    /// <summary>This node's present life; <see cref="Membership.Incarnation.None"/> while it is not a member.</summary>
    public Incarnation Incarnation => _isMember ? Own!.Incarnation : Incarnation.None;

    /// <summary>What the state knows of this node; null before it has learnt that it was added, and after it was removed.</summary>
    private NodeRecord? Own => State.FindNode(_options.Self);

    /// <summary>
    /// True once this node's life has ended by its own farewell, and no other has begun. What the others do from then on is none of its business: it may go beyond what this build
    /// understands.
    /// </summary>
    public bool HasLeft => _hasLeft && !_isMember;

    /// <summary>On the leader: why the engine did not begin the last change of voters that was wanted; empty when it did, or none is.</summary>
    public string VotersHeldUp => _voters.Refusal;

    /// <summary>Where and why the log does not advance, as far as this node knows; null while it does (L4).</summary>
    public LogStall? Stall => _stalls.Current;

    /// <summary>When this node's lease ends, by its own clock; <see cref="MonotonicTime.DistantPast"/> when its incarnation never had one.</summary>
    public MonotonicTime LeaseDeadline =>
        MonotonicTime.Max(_isMember ? _holder.Deadline : MonotonicTime.DistantPast, _resumer.FormerLease);

    /// <summary>
    /// The newest moment, by this machine's clock, as of which this node knows that its leader led a majority; <see cref="MonotonicTime.DistantPast"/> when it knows of none in its present life.
    /// </summary>
    public MonotonicTime LeaderSeenAt => Log.Status is { IsLeader: true } status ? status.ConfirmedAt : _isMember ? _holder.GrantedAsOf : MonotonicTime.DistantPast;

    /// <summary>
    /// True when a watchdog guards this node (<see cref="MembershipOptions.IsGuarded"/>): then nobody may join a group on it before its life has its first lease, because until
    /// then the watchdog is petted as that of a machine on which nothing can be held.
    /// </summary>
    public bool IsGuarded => _options.IsGuarded || _options.SelfFencing > TimeSpan.Zero;

    /// <summary>Replaces <see cref="MembershipOptions.SelfFencing"/> in this node's record, once the cluster can commit.</summary>
    public void AnnounceSelfFencing(TimeSpan guard) => _guard.Guard = guard;

    /// <summary>
    /// True from the moment that local stays were ended for want of a quorum (<see cref="NodeEffects.StaysEnded"/>) until there is one again: nobody may
    /// join a group on this node.
    /// </summary>
    public bool IsStoppedWithoutQuorum => _stop.IsStopped;

    /// <inheritdoc cref="OverdueLease.After"/>
    public TimeSpan? LeaseOverdueAfter => OverdueLease.After(_options.Self, State, Settings, State.Configuration);

    /// <summary>Advances time. To be called at least every few milliseconds.</summary>
    /// <param name="now">This machine's clock.</param>
    /// <param name="wallClockMs">Unix milliseconds. Entries are stamped with it; no lease and no evidence depends on it.</param>
    public void Tick(MonotonicTime now, long wallClockMs)
    {
        _dutyLog.WallClockMs = wallClockMs;
        Begin(now);
        Log.Tick(now);
        ContinueInStep(now);
        if (!TickAtRest(now))
        {
            TickAllDuties(now);
        }
    }

    /// <summary>
    /// Takes a message of the consensus engine from a peer. The links have authenticated it. A node whose state is empty or old does not know everybody who may lead
    /// by now, and the engine tells one that was removed what it needs to know: whom to heed is the engine's own decision.
    /// </summary>
    public void Receive(in RaftMessage message, MonotonicTime now)
    {
        Begin(now);
        if (message.To == _options.Self)
        {
            _dispatcher.Receive(message, now);
            AdvanceAfter(message.Kind is RaftMessageKind.Heartbeat or RaftMessageKind.HeartbeatResponse, now);
        }
    }

    /// <summary>Takes a message of the membership core from a peer. One that is not known here may lead: only removed ones have nothing to say.</summary>
    public void Receive(PeerMessage message, MonotonicTime now)
    {
        Begin(now);
        if (message.To == _options.Self && message is MembershipMessage own && !State.IsRemoved(message.From))
        {
            _dispatcher.Receive(own, Incarnation, now);
            AdvanceAfter(message is LeaseRequest or LeaseGrant or TurnRequest or TurnOffer, now);
        }
    }

    /// <summary>Reports that all writes up to <paramref name="ticket"/> are on disk.</summary>
    public void Persisted(ulong ticket, MonotonicTime now)
    {
        Begin(now);
        _stalls.Disk.Persisted(ticket, now);
        Log.Persisted(ticket, now);
        AdvancePaced(now);
    }

    /// <summary>
    /// Hands in a command. It is sent to the leader, again and again if need be, until it is committed; its outcome then appears in
    /// <see cref="NodeEffects.Outcomes"/> exactly once. Repetition never doubles its effect.
    /// </summary>
    /// <returns>The request's number.</returns>
    public ulong Submit(Command command, MonotonicTime now)
    {
        Begin(now);
        if (command.GroupJoin is { } join && _isMember && join.Incarnation == Incarnation.Value)
        {
            join.Resumptions = Own!.Resumptions;
        }

        _witness.Attach(command.PathReport);
        ulong request = MayGo(command)
            ? _requests.Add(command, isInternal: false)
            : _requests.Keep(command);
        Advance(now);
        return request;
    }

    /// <summary>Whether a request may be brought to the leader now; until then it waits here.</summary>
    private bool MayGo(Command command) =>
        IsUnfencedFor(command)
        && !AwaitsSuspect(command.GroupJoin)
        && !_rules.HoldsBack(command, hadLease: LeaseDeadline != MonotonicTime.DistantPast);

    /// <summary>A kernel grants nothing in a stopped group, so a new mount does not stop one that can't start again.</summary>
    private bool AwaitsSuspect(GroupJoin? join) =>
        join is { Adopts: false } && State.FindGroup(join.Group) is { IsKernelHeld: true } group && State.HasSuspect(group);

    /// <summary>A group is joined only once the devices that cut this node off have unfenced it.</summary>
    private bool IsUnfencedFor(Command command)
    {
        bool isUnfenced = command.KindCase != Command.KindOneofCase.GroupJoin
            || command.GroupJoin.Adopts
            || Own is not { AwaitsUnfencing: true } own
            || command.GroupJoin.Node != own.Id.Value
            || command.GroupJoin.Incarnation != own.Incarnation.Value;
        if (Mutants.IsOn(_options.Mutations, MembershipMutations.SkipUnfencing))
        {
            isUnfenced = true;
        }

        return isUnfenced;
    }

    /// <summary>Stops asking for a request; its effect may still come to pass.</summary>
    public void Forget(ulong request) => _requests.Forget(request);

    /// <summary>Takes a request back that nobody else has seen yet.</summary>
    /// <returns>False when it has left this node, or is decided: then nothing changes.</returns>
    public bool Withdraw(ulong request) => _requests.Withdraw(request);

    /// <summary>This process is about to end: it asks for no further life of this node.</summary>
    /// <returns>False while a join is under way that has left this node: it may become a member yet, and has to say farewell then. So too while it resumes. To be asked again.</returns>
    public bool EndJoining() => _joiner.End(_requests.Withdraw) && !IsResuming;

    /// <summary>Reports that these members of this node's former life are proven gone.</summary>
    public void MembersExited(IReadOnlyList<MemberId> members, MonotonicTime now)
    {
        Begin(now);
        _joiner.MembersExited(members);
        Advance(now);
    }

    /// <summary>Takes the report of a group member on this node. It has its effect with a later tick.</summary>
    public void MemberReported(LocalMemberReport report, MonotonicTime now)
    {
        Begin(now);
        if (_members.Reported(report, now))
        {
            Advance(now);
        }
    }

    /// <summary>The pairs of nodes between whose lock managers the link keeps failing and returning.</summary>
    public IReadOnlyList<(uint One, uint Other)> FlappingLinks(MonotonicTime now) => _cutWatch.Flaps.Find(now);

    /// <summary>Reports that the shell has begun to test the idle disk with a sync, or that the sync is done.</summary>
    public void DiskTested(bool isDone, MonotonicTime now)
    {
        Begin(now);
        _stalls.Disk.Tested(isDone, now);
    }

    /// <summary>Reports that this machine was reverted or cloned with its memory, and so with its clock.</summary>
    public void MachineReverted(MonotonicTime now)
    {
        Begin(now);
        _holder.Reverted(now);
        _stop.Reverted(this, now);
        Log.Abdicate(now);
        IsCalm = false;
        Advance(now);
    }

    /// <summary>Reports that one of <see cref="NodeEffects.CutProbes"/> got through. One that did not needs no report.</summary>
    public void CutProbePassed(CutProbe probe, MonotonicTime now)
    {
        Begin(now);
        _cutProber.Passed(probe, SubmitInternal);
        Advance(now);
    }

    /// <summary>Reports that <see cref="NodeEffects.TimingToStore"/> is on disk: it is used from now on.</summary>
    public void TimingStored(StoredTiming stored, MonotonicTime now)
    {
        Begin(now);
        _timekeeper.Stored(stored);
        Advance(now);
    }

    /// <summary>True while this node knows itself to belong to a majority: it leads a confirmed majority of an assembled cluster, or holds a lease.</summary>
    public bool IsQuorate(MonotonicTime now)
    {
        ReplicatedLogStatus status = Log.Status;
        return status.IsLeader ? now < status.ConfirmedUntil && _assembly.IsComplete : now < LeaseDeadline || (!_isMember && !status.Leader.IsNone);
    }

    /// <summary>What a group waits for, in words: <c>quorum</c>, <c>fencing of n3 (...)</c>, <c>ack of n2</c>. Empty when it is ready.</summary>
    public IReadOnlyList<string> WaitsFor(GroupRecord group, MonotonicTime now) =>
        [.. WaitsOf(group, now).Select(wait => wait.Text)];

    /// <summary>How long a member may hold up its group. The timing may make that longer than what is configured.</summary>
    public TimeSpan AckDeadlineOf(GroupRecord group) => _penalties.DeadlineOf(group);

    /// <summary>What a group waits for. Empty when it is ready.</summary>
    public IReadOnlyList<GroupWait> WaitsOf(GroupRecord group, MonotonicTime now) =>
        _waits.Of(group, IsQuorate(now), Incarnation, now);

    /// <summary>Notices a stall of this process before anything is done on the strength of what it believed (L3).</summary>
    private void Begin(MonotonicTime now)
    {
        TimeSpan gap = now - _lastSeen;
        _lastSeen = MonotonicTime.Max(_lastSeen, now);
        if (gap <= _settings.Timing.StallThreshold)
        {
            return;
        }

        foreach (IDuty duty in _duties)
        {
            duty.Paused(gap, now);
        }

        if (gap >= _settings.Timing.ElectionTimeoutMin)
        {
            Log.Abdicate(now);
        }
    }
}
