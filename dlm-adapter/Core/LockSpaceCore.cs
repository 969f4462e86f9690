using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// One member of one lock space, without I/O: users' requests, group changes, the lease, messages and time come in as inputs;
/// what is to be done comes out in <see cref="Effects"/>, which the shell carries out and clears after each input. Not
/// thread-safe: one input at a time. All readings of
/// <c>now</c> come from this machine's one monotonic clock. An <see cref="InvalidOperationException"/> is a broken invariant: the
/// shell ends the stay.
/// </summary>
/// <remarks>
/// Every grant (at the master) and every completion (at the holder) asks the lease at that moment (S2). Without it, operations
/// are kept in order and carried out afterwards. So are those in a recovery that <see cref="EarlyService"/> does not cover.
/// </remarks>
public sealed partial class LockSpaceCore
{
    private readonly LockSpaceView _view;
    private readonly LockTable _table;
    private readonly ReliableChannel _channel;
    private readonly ResourceDirectory _directory;
    private readonly RouteCache _routes;
    private readonly AnswerReceiver _answers;
    private readonly ResourceMaster _master;
    private readonly IdleResources _idle;
    private readonly Canvass _canvass;
    private readonly OperationSender _sender;
    private readonly Requester _requester;
    private readonly TreeMover _mover;
    private readonly DeadlockSearch _search;
    private readonly LockSpaceRecovery _recovery;
    private readonly LockMessageRouter _router;
    private readonly Heartbeats _heartbeats;
    private readonly PeerWatch _watch;
    private readonly HeldLockCheck _heldLocks;

    /// <summary>Makes a member that waits for its first start.</summary>
    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    public LockSpaceCore(LockSpaceOptions options)
    {
        LockSpaceOptions.Check(options);
        _view = new LockSpaceView(options);
        var tableOptions = new LockTableOptions
        {
            ValueBlockSize = options.ValueBlockSize,
            RangeMutations = options.RangeMutations,
            JoinsFamilies = options.JoinsFamilies,
        };
        if (Mutants.IsOn(options.Mutations, LockSpaceMutations.TrustDeadWriters))
        {
            tableOptions = tableOptions with { Mutations = LockTableMutations.ValidAfterDeath };
        }

        _table = new LockTable(tableOptions) { Obstacles = NamesObstacles(options) ? new TryObstacles() : null };

        // Each part calls only parts that are made before it, except that the master hands a move's messages to the mover.
        var locks = new LocalLocks(options.LocksAtHand);
        var waits = new PendingWaits(_view);
        _channel = new ReliableChannel(_view);
        var peers = new RecoveryPeers(_view);
        _directory = new ResourceDirectory(_view, _channel, peers);
        var unsettled = new UnsettledTrees(_view, _table, _channel, _directory);
        var check = new RouteCheck(_view, peers, unsettled);
        var early = new EarlyService(_view, _table, check);
        _routes = new RouteCache(_view, locks);
        _answers = new AnswerReceiver(_view, locks, _routes, waits);
        var usage = new TreeUsage(_view, _table, _directory);
        _master = new ResourceMaster(_view, _table, _channel, _directory, _answers, early, usage);
        _idle = new IdleResources(_view, _table, _directory, _routes);
        _canvass = new Canvass(_view, _table, locks, _channel);
        _sender = new OperationSender(_view, locks, _routes, waits, _channel, _directory, _master, early, _canvass, _answers);
        _requester = new Requester(_view, locks, _routes, waits, _answers, _sender, _table.MaxDepth);
        _view.Abilities.Require(Abilities.Ranges, _requester.UsesRanges);

        var paused = new PausedTrees(_view, locks, _routes, waits, _channel, _sender);
        _mover = new TreeMover(_view, _table, _channel, _directory, _routes, _master, _sender, usage, paused, unsettled);
        _master.Connect(_mover);
        _search = new DeadlockSearch(_view, _table, locks, waits, _channel, _master, _mover);

        _inherited = new InheritedLocks(_view, locks, waits, _answers, unsettled);
        _view.Abilities.Require(Abilities.Replay, () => _inherited.AwaitsRecovery);
        var remastering = new Remastering(
            _view, _table, locks, _routes, check, _channel, _directory, peers, unsettled, _inherited);
        _testimonies = new Testimonies(_view, _channel);
        _witness = new Witness(_view, _table, _channel, _directory, _master, _mover, _testimonies);
        _declarations = new Declarations(_view, locks, _channel, _testimonies);
        var unfenced = new UnfencedLocks(_view, _table, _directory, _testimonies);
        _recovery = new LockSpaceRecovery(
            _view, _table, _channel, _directory, _master, _sender, peers, unsettled, remastering, early, unfenced, _witness);
        _heartbeats = new Heartbeats(_view, _channel);
        _heldLocks = new HeldLockCheck(_view, locks, _table, _channel, _answers);
        _router = new LockMessageRouter(
            _view, _channel, _directory, _answers, _master, _sender, _canvass, paused, _mover, _search, _recovery,
            _declarations, _heartbeats, _heldLocks);
        _watch = new PeerWatch(_view, _channel, _recovery, _heartbeats);
        _responder = new InquiryResponder(_view, _table, locks);
        _router.Inquirer = _inquirer = new Inquirer(_view, _channel, _responder);
        Uses = new UseExchange(_view, _channel, locks);
        Parts = new LockSpaceParts(_view, locks, _table, _directory, _channel, _answers, _mover);
    }

    /// <summary>What the shell has to do. Filled by every input; cleared by the shell.</summary>
    public LockSpaceEffects Effects => _view.Effects;

    /// <summary>Where this member stands.</summary>
    public LockSpaceState State => _view.State;

    /// <summary>Why the stay is over; empty before.</summary>
    public string EndReason { get; private set; } = string.Empty;

    /// <summary>The newest generation that has started here.</summary>
    public Generation Generation => _view.Generation;

    /// <summary>The newest generation that was recovered in full here.</summary>
    public Generation LastCompleted => _view.LastCompleted;

    /// <summary>This member's stay.</summary>
    public MemberId Self => _view.Self;

    /// <summary>The members of <see cref="Generation"/>, ordered by slot.</summary>
    public IReadOnlyList<GroupMember> Members => _view.Members;

    /// <summary>
    /// The earliest moment at which <see cref="Tick"/> has something to do, or null: until then, calls are harmless and useless.
    /// Ask again after each input.
    /// </summary>
    public MonotonicTime? NextTick => State == LockSpaceState.Ended ? null : _view.NextTick;

    /// <summary>Work is left for the next <see cref="Tick"/>, which should come as soon as others have had their turn.</summary>
    internal bool HasBacklog => State != LockSpaceState.Ended && _view.Slice.HasBacklog;

    /// <inheritdoc cref="WorkSlice.Visited"/>
    internal int Visited => _view.Slice.Visited;

    internal LockSpaceParts Parts { get; }

    /// <summary>
    /// The generation is over. Who was departed keeps what it held, and what it mastered has no master, until the next start has been recovered.
    /// Everything else goes on, unless this generation itself was not recovered yet.
    /// </summary>
    /// <param name="generation">The generation that ends; one that is already over is ignored.</param>
    /// <param name="departed">Who is gone or leaving; for <see cref="WaitsFor"/> and <see cref="FindStalledPeers"/>.</param>
    /// <param name="now">The time.</param>
    public void Stop(Generation generation, IReadOnlyList<MemberId> departed, MonotonicTime now)
    {
        if (State == LockSpaceState.Ended || generation < Generation)
        {
            return;
        }

        Enter(now);
        _recovery.NoteDeparted(departed);
        _watch.NoteDeparted(departed);
        _witness.NoteDeparted(departed);
        _inquirer.NoteDeparted(departed);
        if (Mutants.IsOn(_view.Mutations, LockSpaceMutations.RecoverAtStop) && State == LockSpaceState.Granting)
        {
            _table.PurgeOwners(member => departed.Contains(member));
            _table.GrantAfterRecovery();
            _master.DrainTable();
            return;
        }

        _view.Stop();
    }

    /// <summary>
    /// A new generation: what departed members held is given up, orphaned resources get new masters. Ends with
    /// <see cref="LockSpaceEffects.Recovered"/>, unless another stop comes first.
    /// </summary>
    /// <param name="generation">The new generation; one that is not newer than <see cref="Generation"/> is ignored.</param>
    /// <param name="members">All members. Who is not among them has departed.</param>
    /// <param name="departed">Those of the generation before that are not members any more.</param>
    /// <param name="now">The time.</param>
    /// <exception cref="InvalidOperationException">This member is not among <paramref name="members"/>.</exception>
    public void Start(
        Generation generation, IReadOnlyList<GroupMember> members, IReadOnlyList<GroupMember> departed, MonotonicTime now) =>
        Start(generation, members, departed, unfenced: [], now);

    /// <summary>The same, but unfenced members keep what they may hold: with any, it is an interim generation.</summary>
    internal void Start(
        Generation generation,
        IReadOnlyList<GroupMember> members,
        IReadOnlyList<GroupMember> departed,
        IReadOnlyList<UnfencedMember> unfenced,
        MonotonicTime now)
    {
        if (State == LockSpaceState.Ended || generation <= Generation || _view.HasDeclared)
        {
            return;
        }

        _view.Stop();
        Enter(now);
        _witness.TestifyLast([.. unfenced.Where(gone => gone.LastGeneration == Generation).Select(gone => gone.Member.Id)]);
        _view.BeginGeneration(generation, members, unfenced);
        _witness.BeginGeneration();
        _declarations.BeginGeneration();
        _testimonies.BeginGeneration();
        _inherited.NoteDeparted(departed);
        _channel.BeginGeneration();
        _recovery.BeginGeneration();
        _directory.BeginGeneration();
        _master.BeginGeneration();
        _mover.BeginGeneration();
        _answers.BeginGeneration();
        _canvass.BeginGeneration();
        _search.BeginGeneration();
        _watch.BeginGeneration();
        _router.DispatchEarly();
        _recovery.PassBarriers();
        EndIfUnfit();
    }

    /// <summary>
    /// The node's lease now ends at <paramref name="deadline"/>, by the clock of <paramref name="now"/>. It never moves back.
    /// </summary>
    public void SetLease(MonotonicTime deadline, MonotonicTime now)
    {
        _view.ExtendLease(deadline);
        Enter(now);
    }

    /// <summary>
    /// Time passes: acknowledgements, repeats, heartbeats, unused resources, searches for deadlocks, and what a renewed lease set
    /// free.
    /// </summary>
    public void Tick(MonotonicTime now)
    {
        if (State == LockSpaceState.Ended)
        {
            return;
        }

        _view.Disarm();
        Enter(now);
        _view.Slice.HasBacklog = false;
        _recovery.Tick();
        _master.Tick();
        _search.Tick();
        _mover.Tick();
        _witness.Tick();
        _watch.Tick();
        _inquirer.Tick();
        Uses.Tick();
        _heldLocks.Tick();
        _channel.Tick();
        _sender.AskAgain(_answers.TakeRefused());
        _idle.GiveBack();
        _routes.ForgetIdle();
        EndIfUnfit();
    }

    /// <summary>
    /// A message came. From one sender they come in the order in which they were sent, except around a broken link.
    /// </summary>
    public void Receive(MemberId from, LockMessage message, MonotonicTime now)
    {
        if (State == LockSpaceState.Ended || from == Self)
        {
            return;
        }

        Enter(now);
        _router.Receive(from, message);
        EndIfUnfit();
    }

    /// <summary>
    /// There is a new connection to <paramref name="peer"/>, or the old one broke: messages to and from it may be lost.
    /// Everything not yet acknowledged is sent again.
    /// </summary>
    public void PeerReset(MemberId peer, MonotonicTime now)
    {
        if (State == LockSpaceState.Ended)
        {
            return;
        }

        Enter(now);
        _channel.ResendAll(peer);
    }

    /// <summary>
    /// The stay is over (the node was declared down, or the member leaves): every lock and every wait is reported
    /// <see cref="LockStatus.Lost"/>, whatever the lease says.
    /// </summary>
    public void End(string reason)
    {
        if (State == LockSpaceState.Ended)
        {
            return;
        }

        _view.End();
        EndReason = reason;
        _answers.LoseAllLocks();
        _master.Clear();
        _directory.Clear();
        _channel.Clear();
    }

    private void EndIfUnfit()
    {
        if (_recovery.Unfit is { } reason)
        {
            End(reason);
        }
    }

    // Every input begins here: the time moves on, and what was kept back is let go if it may be.
    private void Enter(MonotonicTime now)
    {
        LockSpaceView view = _view;
        view.Advance(now);
        view.Slice.Visited = 0;
        _table.Now = view.Now;
        if (view.State == LockSpaceState.Ended || !view.HoldsLease(view.Now))
        {
            return;
        }

        _answers.DeliverHeldBack();
        if (view.IsServing)
        {
            _master.ServeDeferred();
        }
        else
        {
            _master.ServeEarly();
        }
    }
}
