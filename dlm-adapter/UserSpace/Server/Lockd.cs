using System.Net;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>One lock server: a member of each of its lock spaces, and the sessions of its node's clients.</summary>
public sealed class Lockd : IAsyncDisposable
{
    private readonly MemberNetwork _network;
    private readonly SortedDictionary<string, LockSpaceHost> _spaces;
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<CancellationTokenRegistration> _watches = [];
    private readonly OpenSessions _open = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger _logger;
    private SessionListener? _sessions;
    private Task _departing = Task.CompletedTask;
    private int _disposed;

    private Lockd(MemberNetwork network, SortedDictionary<string, LockSpaceHost> spaces, ILogger logger)
    {
        _network = network;
        _spaces = spaces;
        _logger = logger;
    }

    /// <summary>
    /// Ends, with the reason, when one of the spaces has ended: the node's incarnation is over. All sessions were told; only a
    /// new lockd can go on.
    /// </summary>
    public Task<string> Ended => _ended.Task;

    /// <summary>Ends when an operator drains the node and nothing is held here any more: time to dispose this lockd. Clients come no more.</summary>
    public Task Drained => _drained.Task;

    /// <summary>True when it has ended because its settings are not those of the other members: a new lockd with the same ones would fare no better.</summary>
    public bool IsMisconfigured => _spaces.Values.Any(space => space.IsMisconfigured);

    /// <summary>Where other members reach this one.</summary>
    public IPEndPoint MemberEndPoint => _network.EndPoint;

    /// <summary>Listens, joins the lock spaces, then lets clients in.</summary>
    /// <param name="membership">The connection to this node's daemon; stays the caller's.</param>
    /// <param name="settings">What to serve.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="cancellation">Gives the start up.</param>
    /// <exception cref="MembershipException">The daemon refused a join.</exception>
    /// <exception cref="IOException">An address or the socket cannot be used.</exception>
    public static async Task<Lockd> StartAsync(
        IMembershipClient membership, LockdSettings settings, ILogger logger, CancellationToken cancellation)
    {
        if (settings.Spaces.Count == 0)
        {
            throw new ArgumentException("lockd needs at least one lock space; name it with --space");
        }

        // Before anything is joined: a join stops the spaces of all members for a moment, and one in vain would do so twice.
        SessionListener.SocketFileAt(settings.ClientSocket).Prepare();
        Lockd lockd = new(
            MemberNetwork.Listen(settings.Listen, membership.Current.Self, logger),
            new SortedDictionary<string, LockSpaceHost>(StringComparer.Ordinal),
            logger);
        try
        {
            foreach (string space in settings.Spaces.Distinct(StringComparer.Ordinal))
            {
                await lockd.JoinAsync(membership, settings, space, cancellation).ConfigureAwait(false);
            }

            lockd._sessions = new SessionListener(settings.ClientSocket, lockd._spaces, lockd._open, settings.FarewellTimeout, logger);
            lockd._departing = Task.Run(lockd.DepartAsync, CancellationToken.None);
            return lockd;
        }
        catch
        {
            await lockd.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Where a space stands at this member; null for one it does not serve.</summary>
    public Contract.LockSpaceStatus? GetStatus(string space) => _spaces.GetValueOrDefault(space)?.GetStatus();

    /// <summary>
    /// Leaves in order: the clients are told that what they hold is lost, and have <see cref="LockdSettings.FarewellTimeout"/> to finish; then the spaces
    /// are left, and others may have the locks.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await _departing.ConfigureAwait(false);
        foreach (CancellationTokenRegistration watch in _watches)
        {
            watch.Unregister();
        }

        foreach (LockSpaceHost space in _spaces.Values)
        {
            space.End("lockd leaves");
        }

        if (_sessions is not null)
        {
            await _sessions.DisposeAsync().ConfigureAwait(false);
        }

        foreach (LockSpaceHost space in _spaces.Values)
        {
            await space.DisposeAsync().ConfigureAwait(false);
        }

        await _network.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task DepartAsync()
    {
        try
        {
            await new Departure(_spaces.Values, _open, _logger).WaitAsync(_stop.Token).ConfigureAwait(false);
            _drained.TrySetResult();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // It leaves anyway.
        }
        catch (Exception e)
        {
            Log.DepartureFailed(_logger, e);
        }
    }

    private async Task JoinAsync(
        IMembershipClient membership, LockdSettings settings, string space, CancellationToken cancellation)
    {
        LockSpaceHostOptions options = new()
        {
            Name = space,
            Policy = MasteringPolicy.LowestSlot,
            RequiredEvidence = settings.RequiredEvidence,
            Advertise = settings.Advertise,
            ValueBlockSize = settings.ValueBlockSize,
            KeepsOrphans = true,
            DeadlockInterval = settings.DeadlockInterval,
            GraceAfterExit = settings.FarewellTimeout,
            Logger = _logger,
        };
        LockSpaceHost host = await LockSpaceHost.JoinAsync(membership, _network, options, cancellation).ConfigureAwait(false);
        host.DescribeUsers = () => _open.Describe(host);
        _spaces.Add(space, host);
        _watches.Add(host.Loss.Token.Register(() =>
        {
            Log.SpaceEnded(_logger, space, host.Loss.Reason!);
            _ended.TrySetResult($"lock space '{space}' has ended: {host.Loss.Reason}");
        }));
        Log.Serving(_logger, space, host.Id.Value, host.Endpoint, settings.ClientSocket);
    }
}
