using System.Net;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>One lock server: a member of each of its lock spaces, and the sessions of its node's clients.</summary>
public sealed class Lockd : IAsyncDisposable
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    private readonly LockdSettings _settings;
    private readonly MemberNetwork _network;
    private readonly ServedSpaces _spaces;
    private readonly ShareRefusals _shares;
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly OpenSessions _open = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger _logger;
    private GrpcServer? _grpc;
    private SessionListener? _sessions;
    private SessionReplay? _replay;
    private Successions? _successions;
    private Func<bool>? _isForGood;
    private Task _loops = Task.CompletedTask;
    private int _disposed;

    private Lockd(IMembershipClient membership, MemberNetwork network, LockdSettings settings, ILogger logger)
    {
        _settings = settings;
        _network = network;
        _logger = logger;
        _shares = new ShareRefusals(finding => (membership as MembershipClient)?.ReportShare(finding), _stop.Token);
        _spaces = new ServedSpaces(
            settings,
            membership,
            async (space, cancellation) =>
            {
                await _successions!.WhenEnded(space).WaitAsync(cancellation).ConfigureAwait(false);
                return await JoinAsync(membership, settings, space, cancellation).ConfigureAwait(false);
            },
            reason => _ended.TrySetResult(reason),
            _shares,
            logger,
            _stop.Token);
    }

    /// <summary>
    /// Ends, with the reason, when one of the spaces has ended: the node's incarnation is over. All sessions were told; only a
    /// new lockd can go on.
    /// </summary>
    public Task<string> Ended => _ended.Task;

    /// <summary>Ends when an operator drains the node and nothing is held here any more: time to dispose this lockd. Clients come no more.</summary>
    public Task Drained => _drained.Task;

    /// <summary>True when it has ended because its settings are not those of the other members: a new lockd with the same ones would fare no better.</summary>
    public bool IsMisconfigured =>
        Hosts.Any(space => space.IsMisconfigured && !space.Replay.IsReplayRejected && _settings.Spaces.Contains(space.Name));

    /// <summary>Where other members reach this one.</summary>
    public IPEndPoint MemberEndPoint => _network.EndPoint;

    /// <summary>It has ended because its node was silent in maintenance. A hand-over lets its clients keep their locks.</summary>
    internal bool IsSetAside { get; private set; }

    internal IEnumerable<LockSpaceHost> Hosts => _spaces.Select(space => space.Host);

    /// <summary>Listens, and joins the lock spaces that the settings name. Others are joined when a client asks for them.</summary>
    /// <param name="membership">The connection to this node's daemon; stays the caller's.</param>
    /// <param name="settings">What to serve.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="cancellation">Gives the start up.</param>
    /// <exception cref="MembershipException">The daemon refused a join.</exception>
    /// <exception cref="IOException">An address or the socket cannot be used.</exception>
    public static Task<Lockd> StartAsync(
        IMembershipClient membership, LockdSettings settings, ILogger logger, CancellationToken cancellation) =>
        StartAsync(membership, settings, logger, isForGood: null, cancellation);

    /// <summary>The same; at any end but a drain's, <c>isForGood</c> says whether no next lockd will come.</summary>
    internal static async Task<Lockd> StartAsync(
        IMembershipClient membership,
        LockdSettings settings,
        ILogger logger,
        Func<bool>? isForGood,
        CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(settings.LeaveAfter, TimeSpan.FromMilliseconds(1));

        // Before anything is joined: a join stops the spaces of all members for a moment, and one in vain would do so twice.
        SessionListener.SocketFileAt(settings.ClientSocket).Prepare();
        Lockd lockd = new(
            membership,
            MemberNetwork.Listen(settings.Listen, membership.Current.Self, logger, new(() => membership.Current, settings.Scope)),
            settings,
            logger);
        try
        {
            lockd._isForGood = isForGood;
            lockd._loops = lockd._spaces.RunAsync();

            // Before the joins, which may wait until the clients of a former lockd have released their locks through this one.
            ClientLimits limits = new(settings, lockd.CountLocks, lockd._shares, logger);
            limits.Pressure.Sessions = lockd._open;
            lockd._replay = new SessionReplay(membership, settings, lockd._open, logger);
            SuccessionContext context = new(membership, settings, lockd._spaces, lockd._replay, logger, lockd._stop.Token);
            lockd._successions = new Successions(context, lockd._open, limits);
            HolderReleases releases = new(membership, lockd._open, lockd._successions, logger);
            Reception reception = new(lockd._spaces, lockd._open, limits, releases, lockd._replay, logger);
            lockd._sessions = new SessionListener(
                settings.ClientSocket, settings.SocketMode, lockd._network.Loop!, reception, settings.FarewellTimeout, logger);
            RemoteAdmission remote = new(
                name => lockd._spaces.SettingsOf(name).RequiredEvidence, name => lockd._spaces.Find(name)?.Host);
            lockd._grpc = await GrpcServer.StartAsync(settings, reception, remote, limits, logger).ConfigureAwait(false);
            lockd._loops = Task.WhenAll(lockd._loops, lockd._successions.RunAsync());

            // A node that is being drained may join only where a former member has left holders, and those ask for it.
            if (!(lockd._spaces.IsDraining && lockd._successions.AwaitsHolders))
            {
                await lockd._spaces.JoinNamedAsync(cancellation).ConfigureAwait(false);
            }

            lockd._loops = Task.WhenAll(
                lockd._loops,
                Task.Run(() => lockd.DepartAsync(membership), CancellationToken.None),
                TestimonyFile.DeliverAllAsync(settings.ClientSocket, lockd._spaces, logger, lockd._stop.Token),
                new SessionWatch(
                    lockd._open, lockd._spaces, kept => (membership as MembershipClient)?.ReportKeptLocks(kept), logger)
                    .RunAsync(lockd._stop.Token));
            return lockd;
        }
        catch
        {
            if (lockd._successions is { } successions && isForGood?.Invoke() != true)
            {
                await successions.HandOverAsync().ConfigureAwait(false); // What it has taken over stays for the next attempt.
            }

            await lockd.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Where a space stands at this member; null for one that it has not joined.</summary>
    public Contract.LockSpaceStatus? GetStatus(string space) => _spaces.Find(space)?.Host.GetStatus();

    /// <summary>
    /// Prepares for a restart; call <see cref="DisposeAsync"/> next. Clients that can replay their locks keep them, and wait
    /// <see cref="LockdSettings.ReplayWindow"/> for the next lockd at the same path, which also gets the orphans. Takes about
    /// <see cref="LockdSettings.FarewellTimeout"/> at most.
    /// </summary>
    public Task HandOverAsync() => _successions!.HandOverAsync();

    /// <summary>
    /// Leaves in order: the clients are told that what they hold is lost, and have <see cref="LockdSettings.FarewellTimeout"/> to finish; then the spaces
    /// are left. Others get the locks once the daemon knows that no client uses them. After <see cref="Ended"/> the orphans
    /// stay for the next lockd.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        if (Drained.IsCompleted || (_isForGood?.Invoke() ?? !Ended.IsCompleted))
        {
            _successions?.EndForGood();
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await _loops.ConfigureAwait(false);
        if (_replay is { IsHandingOver: true })
        {
            await Task.WhenAll(Hosts.Select(ExitDeclaration.SendAsync)).ConfigureAwait(false);
        }

        foreach (LockSpaceHost space in Hosts)
        {
            space.End("lockd is shutting down");
        }

        TimeSpan patience = _settings.LingerTimeout > ReleaseTimeout ? _settings.LingerTimeout : ReleaseTimeout;
        Task finished = _successions?.FinishAsync(patience) ?? Task.CompletedTask;
        await finished.WaitAsync(ReleaseTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_settings.LingerTimeout > TimeSpan.Zero && _spaces.All(space => space.Holders.IsTracking)
            && !await UntilUnusedAsync(_settings.FarewellTimeout).ConfigureAwait(false))
        {
            // The daemon waits for the holders. It may be stopped next, with no new lockd to pass their releases on.
            await Task.WhenAll(Hosts.Select(space => space.DisposeAsync().AsTask())).ConfigureAwait(false);
            await UntilUnusedAsync(_settings.LingerTimeout).ConfigureAwait(false);
        }

        _successions?.StopAfter(_settings.FarewellTimeout);
        Task grpc = _grpc?.DisposeAsync().AsTask() ?? Task.CompletedTask;
        if (_sessions is not null)
        {
            await _sessions.DisposeAsync().ConfigureAwait(false);
        }

        await grpc.ConfigureAwait(false);
        await (_successions?.StopAsync(ReleaseTimeout) ?? Task.CompletedTask).ConfigureAwait(false);
        await finished.ConfigureAwait(false);
        _successions?.Dispose();
        foreach (LockSpaceHost space in Hosts)
        {
            await space.DisposeAsync().ConfigureAwait(false);
        }

        await _network.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task<bool> UntilUnusedAsync(TimeSpan timeout)
    {
        long giveUp = Environment.TickCount64 + (long)timeout.TotalMilliseconds;
        while (_open.All().Any(each => each.HoldsAny && !each.IsHandedOver && (!_replay!.IsHandingOver || each.DelaysRestart())))
        {
            if (Environment.TickCount64 >= giveUp)
            {
                return false;
            }

            await Task.Delay(20).ConfigureAwait(false);
        }

        return true;
    }

    private long CountLocks()
    {
        long locks = 0;
        foreach (ServedSpace space in _spaces.Joined)
        {
            locks += space.Host.LockCount;
        }

        return locks;
    }

    private async Task DepartAsync(IMembershipClient membership)
    {
        try
        {
            await new Departure(membership, _spaces, _open, _successions!, _logger).WaitAsync(_stop.Token).ConfigureAwait(false);
            _drained.TrySetResult();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // It leaves anyway.
        }
        catch (MembershipException e)
        {
            _ended.TrySetResult(e.Message); // The daemon refuses this process for good, and no lock space may be there to notice.
        }
        catch (Exception e)
        {
            Log.DepartureFailed(_logger, e);
        }
    }

    private async Task<ServedSpace> JoinAsync(
        IMembershipClient membership, LockdSettings settings, string space, CancellationToken cancellation)
    {
        LockSpaceRules rules = _spaces.SettingsOf(space);
        LockSpaceHostOptions options = new()
        {
            Name = space,
            Policy = MasteringPolicy.DirectoryIfAllCan,
            Kind = "lockd",
            SharesLoop = true,

            // A client may name any group. One whose members name no kind may be an application's, or an in-process manager's of
            // release 0.6.0, which masters otherwise than a lockd of that release and would grant a lock twice. A named
            // space admits a lockd of that release, and the cluster keeps other members without a kind out of it.
            RequiresKind = !settings.Spaces.Contains(space),
            Weight = rules.Weight,
            MovesTrees = rules.MovesTrees,
            RequiredEvidence = rules.RequiredEvidence,
            Advertise = settings.Advertise,
            ValueBlockSize = rules.ValueBlockSize,
            KeepsOrphans = true,
            EndHolders = _open.EndHolders,
            Testimonies = new TestimonyFile(settings.ClientSocket, space, _logger),
            Summaries =
                rules.RequiredEvidence > Evidence.LeaseExpired ? new SummaryFile(settings.ClientSocket, space, _logger) : null,
            PublishesAlways = rules.SetsAside,
            OnSetAside = reason =>
            {
                IsSetAside = true;
                _ended.TrySetResult(reason);
            },
            DeadlockInterval = rules.DeadlockInterval,
            GraceAfterExit = settings.FarewellTimeout,
            Holders = rules.Holders,
            Logger = _logger,
        };
        options = settings.AdjustMember?.Invoke(options) ?? options;
        LockSpaceHost host = await LockSpaceHost.JoinAsync(membership, _network, options, cancellation).ConfigureAwait(false);
        host.Inspector.DescribeUsers = () => _open.Describe(host);
        host.Inspector.EndSessions = order => _open.End(host, order, _logger);
        Log.Serving(_logger, space, host.Id.Value, host.Endpoint, settings.ClientSocket);
        return _successions!.TakeOver(host, holders => new ServedSpace(host, holders)
        {
            Settings = rules,
            Notices = NoticeWatch.Start(host, rules.NoticeTimeout, _logger),
        });
    }
}
