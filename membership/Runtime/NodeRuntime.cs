using System.Diagnostics;
using System.Net;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Cuts;
using Cluster.Runtime.Feed;
using Cluster.Runtime.Fencing;
using Cluster.Runtime.Inspection;
using Cluster.Runtime.Links;
using Cluster.Runtime.Loop;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Metrics;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;
using Cluster.Storage;
using Cluster.Transport.Security;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime;

/// <summary>
/// One node of the cluster, running: the pure core on a thread of its own, its log on another, the links to the other nodes, the
/// socket for local lock managers. All members may be used from any thread.
/// </summary>
/// <remarks>
/// A failed write or sync of the log and a broken invariant of the core end the process
/// (<see cref="NodeRuntimeOptions.FailFast"/>): nothing is told or granted on the strength of a state that can't be trusted (S7).
/// </remarks>
public sealed partial class NodeRuntime : IAsyncDisposable
{
    /// <summary>The greatest command that is taken, in bytes.</summary>
    public const int MaxCommandBytes = 1024 * 1024;

    private readonly NodeRuntimeOptions _options;
    private readonly ILogger _logger;
    private readonly StallBoard _stalls = new();
    private readonly EventFeed _feed = new();
    private readonly LeaseBoard _lease = new();
    private readonly RuntimeMetrics _metrics = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WriteAheadLog _log;
    private readonly LogThread _logThread;
    private readonly SnapshotThread _snapshots;
    private readonly SnapshotBoard _board = new();
    private readonly PeerLinks _links;
    private readonly FenceRunner _fences;
    private readonly HolderRegistry _holders;
    private readonly ExitProver _exits;
    private readonly ProcessEnder _ender;
    private readonly HangWatch _hangs;
    private readonly OwnedTasks _watches;
    private readonly MembershipFile _memberships;
    private readonly TimingStore _timings;
    private readonly EffectCarrier _effects;
    private readonly NodeLoop _loop;
    private readonly MemberSocketServer _members;
    private readonly Inspector _inspector;
    private readonly PortProber _ports;
    private readonly KubeletProber _kubelets;
    private readonly JoinAdmission _admission;
    private readonly Lock _gate = new();
    private Task? _stopped;
    private Task? _disposed;
    private int _failed;
    private bool _isLeftBehind;
    private volatile Exception? _logTrouble;

    private NodeRuntime(NodeRuntimeOptions options, IFenceDriver driver, ILoggerFactory loggers)
    {
        _options = options;
        _logger = loggers.CreateLogger<NodeRuntime>();
        DataDirectory.Claim(options.DataDirectory, options.ClusterId, options.Own, options.Engine);
        bool isEngineStored = EngineFile.Check(options.DataDirectory, options.Engine);
        _refused = new RefusedFoundings(options.DataDirectory);
        IReadOnlyList<ConfiguredNode> founders = FoundersFile.Settle(options, difference => RuntimeLog.NodesIgnored(_logger, difference));
        var logOptions = new WriteAheadLogOptions
        {
            Directory = DataDirectory.LogOf(options.DataDirectory),
            SegmentBytes = options.LogSegmentBytes,
        };
        _log = WriteAheadLog.Open(logOptions, out RecoveredLog recovered);
        try
        {
            ulong nonce = NodeFactory.DrawNonce();
            _logThread = new LogThread(
                _log, Inbox.PostPersisted, LogSynced, e => Fail("the log on disk", e));
            _snapshots = new SnapshotThread(_log.Snapshots, SnapshotSaved, SnapshotNotSaved, e => Fail("the snapshots on disk", e), _logger);
            _ender = new ProcessEnder(_logger, new(options.MemberSocketPath));
            _hangs = new HangWatch(
                this, _ender, (member, end) => _members!.AnswersOrIsAwayAsync(member, end), id => _members!.ProcessOf(id));
            _watches = new OwnedTasks(_logger);
            var holderFiles = new HolderFiles(options.DataDirectory, NodeFactory.BootIdOf(options));
            _holders = new HolderRegistry(holderFiles, FenceSelfAsync, _logger)
            {
                Kill = holder => _ender.End(holder.Member, holder.Process, "did not release its lost locks", asksFirst: false),
            };
            _exits = new ExitProver(member => Inbox.Post(new MemberExitedCall(member)), _logger, _holders);
            _fences = new FenceRunner(driver, Report, _logger)
            {
                Answered = (question, answers) => Inbox.Post(new PowerAnsweredCall(question.Id, answers)),
            };
            _links = new PeerLinks(options, nonce, Inbox, _stalls, _logger);
            _timings = new TimingStore(options.DataDirectory, stored => Inbox.Post(new TimingStoredCall(stored)), _logger);
            _ports = new PortProber(options.Names, probe => Inbox.Post(new CutProbePassedCall(probe)), _logger);
            _kubelets = new KubeletProber((probe, isRefusal) => Inbox.Post(new KubeletAnsweredCall(probe, isRefusal)), _logger);
            _memberships = new MembershipFile(options.DataDirectory, NodeFactory.BootIdOf(options), _logger);
            _effects = new EffectCarrier(
                _logThread, _snapshots, _board, _links, _feed, _lease, _fences, _exits, _ports, _kubelets, _timings,
                point => _watches.Own(_memberships.StoreAsync(point)), _logger);
            StoredTiming timing = TimingStore.Begin(options.DataDirectory, options.Timing);
            Incarnation resumes = _memberships.TakeOver(member => options.HandsOver || _holders.Living(member).Length > 0);
            ClusterNode node = NodeFactory.Make(
                options, founders, timing, nonce, recovered, BootTime.Now, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), Inbox,
                resumes, _memberships.Point);
            if (node.IsResuming)
            {
                // Before any client is welcomed, and before a watchdog follows this node.
                _lease.Publish(LeaseView.None with { Incarnation = resumes, Deadline = node.LeaseDeadline, IsResuming = true });
                _holders.ResumeEvictions();
                RuntimeLog.Resuming(_logger, resumes.Value);
            }

            if (!isEngineStored)
            {
                // Only now: the node has not refused the restored state on this engine.
                EngineFile.Write(options.DataDirectory, options.Engine);
            }

            _links.History = LinkHistory.Of(node, node.Log.Status.LastIndex);
            NoteSnapshot(recovered.Snapshot?.Meta);
            CarrierWatch carrier = new(() => _links.EndPoints, _watches.Own);
            _loop = new NodeLoop(node, Inbox, _effects, timing.Timing, _stalls, Stalled, CoreFailed) { Ticked = Ticked };
            void Ticked(MonotonicTime now)
            {
                _clockRate.Tick(now);
                carrier.Tick(node, now);
            }

            _members = new MemberSocketServer(options.MemberSocketPath, new MemberHost(this), _logger);
            _inspector = new Inspector(options.Self, _links, _members, _logger);
            _admission = new JoinAdmission(options.Self, this, _inspector, _ports);
            AnswerDaemons(JoinAdmission.Topic, (question, _) => _admission.ProbeJoinerAsync(question));
            _links.Aside = _inspector.Take;
            _links.Overtaken = Overtaken;
        }
        catch
        {
            _log.Dispose();
            _metrics.Dispose();
            _hangs?.Dispose();
            _links?.DisposeAsync().AsTask().GetAwaiter().GetResult();
            throw;
        }

        RuntimeLog.Started(
            _logger, options.Own.Name, options.ClusterId, recovered.Entries.Count, options.DataDirectory, _links.EndPoint.ToString()!);
    }

    /// <summary>What the loop last published.</summary>
    public NodeRuntimeStatus Status => _effects.Status;

    /// <summary>Which engine the node runs on, and what that can do.</summary>
    public EngineTraits Engine => EngineTraits.Of(_options.Engine);

    /// <summary>Completes when more of the log has been applied. Who takes it before looking at <see cref="Status"/> misses nothing.</summary>
    public Task NextApplied => _effects.Applied.Next;

    /// <summary>
    /// When this node's lease ends, by <see cref="BootTime"/>; <see cref="MonotonicTime.DistantPast"/> when it has none.
    /// </summary>
    public MonotonicTime LeaseDeadline => _lease.Current.Deadline;

    /// <summary>
    /// Whether this node knows itself to belong to a majority: it holds a lease, or knew when it was last looked at.
    /// </summary>
    public bool IsQuorate => BootTime.Now < LeaseDeadline || (Status.IsQuorate && Status.Incarnation == Incarnation.None);

    /// <summary>Whether this node may go on living.</summary>
    public NodeVitals Vitals
    {
        get
        {
            LeaseView lease = _lease.Current;
            return new NodeVitals(lease.Incarnation, lease.Deadline, lease.LostLife, _loop.Beats);
        }
    }

    /// <summary>The newest snapshot on disk, and how the log was shortened.</summary>
    public SnapshotStatus Snapshots => _board.Current;

    /// <summary>Bytes of snapshots handed to peer links.</summary>
    public long SnapshotBytesSent => _board.BytesSent;

    /// <summary>Bytes of snapshots that peers sent.</summary>
    public long SnapshotBytesReceived => _board.BytesReceived;

    /// <summary>Whether the log needs an operator: no space for its next file, most likely, so that it fails when this one is full.</summary>
    public bool IsLogInTrouble => _log.Trouble is not null;

    /// <summary>The longest time between two ticks of the loop since the start: how badly it was ever stalled.</summary>
    public TimeSpan WorstLoopGap => _loop.WorstGap;

    /// <summary>The longest stalls since the start.</summary>
    internal StallBoard Stalls => _stalls;

    /// <summary>The lease, for whoever measures it.</summary>
    internal LeaseBoard Lease => _lease;

    /// <summary>The events as they are committed, for whoever measures what they tell.</summary>
    internal EventFeed Events => _feed;

    /// <summary>Where the log lies.</summary>
    internal string DataFolder => _options.DataDirectory;

    /// <summary>Whether the kernel runs the pulse thread before what has no deadline; false where that is not permitted.</summary>
    public bool IsPulseRealtime => _links.IsPulseRealtime;

    /// <summary>Datagrams that came in the name of no peer.</summary>
    public long StrangePulses => _links.StrangePulses;

    /// <summary>The ways to the other nodes, ordered by number.</summary>
    public IReadOnlyList<PeerLinkStatus> Peers => _links.Status;

    /// <summary>How many links to peers are plain: neither encrypted nor authenticated.</summary>
    public int PlainPeerLinks => _links.PlainLinks;

    /// <summary>When this node's certificate for peer links ends to be good; null on plain links.</summary>
    public DateTimeOffset? PeerCertificateNotAfter => _links.CertificateNotAfter;

    /// <summary>The certificates that this node refuses.</summary>
    public RevocationList Revoked => _links.Revoked;

    /// <summary>Messages handed to peer links.</summary>
    public long MessagesSent => _links.MessagesSent;

    /// <summary>Messages of peers that were understood.</summary>
    public long MessagesReceived => _links.MessagesReceived;

    /// <summary>Where this node listens for its peers.</summary>
    public EndPoint EndPoint => _links.EndPoint;

    /// <summary>Stays of local processes in groups, in words.</summary>
    public IReadOnlyList<string> LocalMembers => _members.Members;

    /// <summary>
    /// Completes when the runtime has ended; faulted when it failed and <see cref="NodeRuntimeOptions.FailFast"/> returned.
    /// </summary>
    public Task Completion => _completion.Task;

    /// <summary>Where the loop's inputs wait.</summary>
    internal Inbox Inbox { get; } = new();

    /// <summary>Starts a node. It joins the cluster by itself as soon as it finds a leader.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="driver">Carries out fence attempts; not disposed.</param>
    /// <param name="loggers">Where log lines go.</param>
    /// <param name="cancellation">Gives the start up.</param>
    /// <exception cref="ArgumentException">The settings do not fit together.</exception>
    /// <exception cref="InvalidOperationException">The data folder belongs to another node or cluster.</exception>
    /// <exception cref="LogInUseException">Another daemon has the data folder.</exception>
    /// <exception cref="CorruptLogException">The log is damaged in a way that no crash explains.</exception>
    /// <exception cref="CertificateException">The certificates for peer links can't be used.</exception>
    /// <exception cref="IOException">An endpoint or socket can't be bound, or the folder can't be used.</exception>
    public static async Task<NodeRuntime> StartAsync(
        NodeRuntimeOptions options, IFenceDriver driver, ILoggerFactory loggers, CancellationToken cancellation)
    {
        options.Validate();
        NodeRuntime runtime = await Task.Run(() => new NodeRuntime(options, driver, loggers), cancellation).ConfigureAwait(false);
        options.BeforeStart?.Invoke(runtime);
        runtime._metrics.Observe(runtime);
        runtime._logThread.Start();
        runtime._snapshots.Start();
        runtime._loop.Start();
        runtime._watches.Own(runtime._hangs.RunAsync());
        return runtime;
    }

    /// <summary>Hands in a command; it is brought to the leader, wherever that is, until it is committed.</summary>
    /// <param name="command">The command.</param>
    /// <param name="cancellation">Ends the waiting.</param>
    /// <param name="unwanted">Withdraws the command if it has not left this node when it is signalled; otherwise the command goes on.</param>
    /// <returns>What the state machine answered, the same on every node.</returns>
    /// <exception cref="OperationCanceledException">The command was withdrawn; or <paramref name="cancellation"/> was signalled, and it may still take effect.</exception>
    /// <exception cref="RuntimeStoppedException">The runtime stopped; the command may still take effect.</exception>
    /// <exception cref="ArgumentException">The command is too large.</exception>
    public async Task<CommandOutcome> SubmitAsync(Command command, CancellationToken cancellation, CancellationToken unwanted = default)
    {
        int size = command.CalculateSize();
        if (size > MaxCommandBytes)
        {
            throw new ArgumentException($"a command of {size} bytes was submitted; the limit is {MaxCommandBytes}", nameof(command));
        }

        var call = new SubmitCall(command.Clone());
        long started = Stopwatch.GetTimestamp();
        Inbox.Post(call);
        using CancellationTokenRegistration withdrawal = unwanted.Register(() => Inbox.Post(new WithdrawCall(call)));
        try
        {
            CommandOutcome outcome = await call.Outcome.WaitAsync(cancellation).ConfigureAwait(false);
            _metrics.Committed(Stopwatch.GetElapsedTime(started));
            if (outcome.Accepted && command.ServiceReport is { } report)
            {
                _memberships.NoteService(new Incarnation(report.Incarnation), report.Name, report.Holds);
            }

            return outcome;
        }
        catch (OperationCanceledException)
        {
            Inbox.Post(new ForgetCall(call));
            throw;
        }
    }

    /// <summary>
    /// Looks at the node on its own thread, between two inputs: a consistent view. What is returned must not share anything with
    /// the node, and the look must be short, because nothing else happens meanwhile.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was signalled.</exception>
    /// <exception cref="RuntimeStoppedException">The runtime stopped.</exception>
    public async Task<T> ReadAsync<T>(Func<ClusterNode, MonotonicTime, T> read, CancellationToken cancellation)
    {
        var call = new ReadCall<T>(read);
        Inbox.Post(call);
        return await call.Result.WaitAsync(cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ClusterNode.AnnounceSelfFencing"/>
    /// <exception cref="RuntimeStoppedException">The runtime stopped.</exception>
    public Task AnnounceSelfFencingAsync(TimeSpan guard, CancellationToken cancellation) => ReadAsync(
        (node, _) =>
        {
            node.AnnounceSelfFencing(guard);
            return true;
        },
        cancellation);

    /// <summary>
    /// Waits until the state of this node holds everything that was acknowledged to anybody before this call: a look at it afterwards is linearizable. It takes a majority.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was signalled; without a majority nothing else ends the waiting.</exception>
    /// <exception cref="RuntimeStoppedException">The runtime stopped.</exception>
    public async Task CatchUpAsync(CancellationToken cancellation)
    {
        var call = new BarrierCall();
        Inbox.Post(call);
        try
        {
            await call.Passed.WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Inbox.Post(new ForgetBarrierCall(call));
            throw;
        }
    }

    /// <summary>Asks a member of a group something about itself, wherever it runs.</summary>
    /// <param name="node">The node on which it runs.</param>
    /// <param name="member">The member.</param>
    /// <param name="question">What the members of its group understand.</param>
    /// <param name="cancellation">Ends the waiting; the only end of it when the member or its node does not answer.</param>
    /// <exception cref="InspectionException">It can't be reached, or has no answer.</exception>
    /// <exception cref="OperationCanceledException">The token was signalled.</exception>
    public Task<string> InspectAsync(NodeId node, MemberId member, string question, CancellationToken cancellation) =>
        _inspector.AskAsync(node, member, question, cancellation);

    /// <summary>
    /// All events after a position as they are committed, in order, without gap or repeat (S1). A slow reader delays nobody. The
    /// events are shared: do not change them.
    /// </summary>
    /// <exception cref="EventsTrimmedException">Events after the position are not retained any more.</exception>
    public IAsyncEnumerable<ClusterEvent> WatchAsync(EventPosition after, CancellationToken cancellation) =>
        _feed.ReadAsync(after, cancellation);

    /// <inheritdoc cref="ClusterNode.DeviceProbed"/>
    public void DeviceProbed(ReadingStart start, bool isOn) => Inbox.Post(new DeviceReadCall(start, isOn, isProbe: true));

    /// <inheritdoc cref="ClusterNode.DeviceSeenOn"/>
    public void DeviceSeenOn(ReadingStart start) => Inbox.Post(new DeviceReadCall(start, isOn: true, isProbe: false));

    private void Report(FenceOrder order, AttemptOutcome outcome) => Inbox.Post(new AttemptFinishedCall(order, outcome));

    private void LogSynced(TimeSpan took)
    {
        _options.WithEachSync?.Invoke();
        _metrics.LogSynced(took);
        _syncs.Add(took);
        _stalls.Note(StallPlace.Log, took);
        Exception? trouble = _log.Trouble;
        if (trouble is not null && _logTrouble is null)
        {
            // Told while there is still time to make space: the log goes on to the end of this segment.
            RuntimeLog.LogTrouble(_logger, trouble.Message);
        }

        _logTrouble = trouble;
    }

    private void SnapshotSaved(SnapshotMeta snapshot, TimeSpan took)
    {
        _board.Saved(snapshot, DateTimeOffset.UtcNow);
        _metrics.SnapshotSaved(took);
        Inbox.Post(new SnapshotFinishedCall(snapshot, saved: true));
    }

    private void SnapshotNotSaved(SnapshotMeta snapshot)
    {
        _board.NotSaved();
        Inbox.Post(new SnapshotFinishedCall(snapshot, saved: false));
    }

    /// <summary>Notes the snapshot that the log begins with at the start: its age is its file's.</summary>
    private void NoteSnapshot(SnapshotMeta? snapshot)
    {
        if (snapshot is not null && _log.Snapshots.List().FirstOrDefault(file => file.IsReferenced) is { } file)
        {
            _board.Saved(snapshot, File.GetLastWriteTimeUtc(file.Path));
        }
    }

    private void Stalled(TimeSpan gap)
    {
        _metrics.Stalled();
        RuntimeLog.Stalled(_logger, gap.TotalMilliseconds);
    }

    /// <summary>
    /// Called on the loop's thread. One failure is none: a node that has said farewell holds the feature level back no more, and may be told of a higher one before its process has ended.
    /// Nothing is in doubt; it could not go on with what comes next, and does not want to.
    /// </summary>
    private void CoreFailed(Exception reason)
    {
        if (reason is FeatureLevelException level && _loop.Node.HasLeft)
        {
            RuntimeLog.LeftBehind(_logger, level.Needed);
            Volatile.Write(ref _isLeftBehind, true);
            _loop.Halt(new RuntimeStoppedException(reason));
            _completion.TrySetResult();
            return;
        }

        Fail("the membership core", reason);
    }

    /// <summary>
    /// Ends everything after a failure that leaves the state in doubt. Called on the loop's or the log's thread.
    /// </summary>
    private void Fail(string what, Exception reason)
    {
        if (Interlocked.Exchange(ref _failed, 1) != 0)
        {
            return;
        }

        RuntimeLog.Fatal(_logger, what, reason);
        if (_options.FailFast is { } failFast)
        {
            failFast(what, reason);
        }
        else
        {
            // What an operator can put right is said in the message; anything else is a fault of the program and shows where.
            string problem = reason is IOException or FeatureLevelException or UnauthorizedAccessException or OvertakenException ? reason.Message : reason.ToString();
            FailStop.End($"clusterd ends: {what} failed: {problem}");
        }

        _loop.Halt(new RuntimeStoppedException(reason));
        _completion.TrySetException(reason);
    }
}
