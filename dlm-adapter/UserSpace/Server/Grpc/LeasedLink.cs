using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Locks.Leases;
using Cluster.Locks.UserSpace.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The connection of a client off the node, and the shell of its <see cref="RemoteLease"/>. To the session it is a client in
/// lockd's own process that always ends with a goodbye: the remote client's, or one in its place once its lease is over.
/// </summary>
/// <param name="inner">The call.</param>
/// <param name="client">The client's name.</param>
/// <param name="timeout">How long it may go without a renewal.</param>
/// <param name="logger">Where to log.</param>
internal sealed class LeasedLink(IClientLink inner, string client, TimeSpan timeout, ILogger logger) : IClientLink
{
    // Timers count whole milliseconds.
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan ObserveInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly RemoteLease _lease = new(timeout);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _returned = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsFaulted => inner.IsFaulted;

    /// <summary>The member whose node's lease bounds this one; set before the client learns of its session.</summary>
    public LockSpaceHost? Space { get; set; }

    private MonotonicTime NodeDeadline => Space?.LeaseDeadline ?? MonotonicTime.DistantPast;

    /// <summary>Null if the session has ended.</summary>
    public Lease? Renew()
    {
        MonotonicTime nodeDeadline = NodeDeadline;
        lock (_gate)
        {
            MonotonicTime now = BootTime.Now;
            _lease.Observe(now, nodeDeadline);
            return _lease.Renew(now, nodeDeadline) is { } length
                ? new Lease { ValidMs = (uint)length.TotalMilliseconds, TimeoutMs = (uint)timeout.TotalMilliseconds }
                : null;
        }
    }

    /// <summary>The client reports that it has stopped using its locks.</summary>
    public void Return()
    {
        lock (_gate)
        {
            _lease.Return();
            _stopped.TrySetResult();
            _returned.TrySetResult();
        }
    }

    public bool TrySend(ServerMessage message)
    {
        lock (_gate)
        {
            if (message.Ended is not null)
            {
                return TryEnd(message);
            }

            if (message.Granted is not null)
            {
                _lease.Grant(BootTime.Now);
            }

            // The session runs on until the lease is over, but nothing may follow Ended.
            return (!_stopped.Task.IsCompleted || message.HolderReleased is not null) && inner.TrySend(message);
        }
    }

    public void SendLast(ServerMessage message) => TryEnd(message);

    public Task<ClientMessage> ReceiveAsync(CancellationToken cancellation) => inner.ReceiveAsync(cancellation);

    public async Task<string> ReadAllAsync(Func<ClientMessage, ValueTask<bool>> handle)
    {
        Task over = WaitUntilOverAsync();
        bool saidGoodbye = false;
        string reason;
        try
        {
            reason = await inner.ReadAllAsync(message =>
            {
                if (message.Goodbye is not null)
                {
                    saidGoodbye = true;
                    Return();
                }

                return handle(message);
            }).ConfigureAwait(false);
            TryEnd(EndedFor($"lockd closes the connection: {reason}"));
        }
        finally
        {
            // Also after an internal error: whatever follows this method may release the locks.
            TryEnd(EndedFor("the session failed; see lockd's log"));
            await over.ConfigureAwait(false);
        }

        if (!saidGoodbye)
        {
            await handle(new ClientMessage { Goodbye = new Goodbye() }).ConfigureAwait(false);
        }

        return reason;
    }

    public void StopReceiving() => inner.StopReceiving();

    public void Abort(string reason) => inner.Abort(reason);

    public ValueTask CloseAsync() => inner.CloseAsync();

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private static ServerMessage EndedFor(string reason) => new() { Ended = new Ended { Reason = LockdProtocol.Cut(reason) } };

    // False: the session had stopped before, and the client knows.
    private bool TryEnd(ServerMessage last)
    {
        lock (_gate)
        {
            _lease.Stop();
            if (!_stopped.TrySetResult())
            {
                return false;
            }

            inner.SendLast(last);
            return true;
        }
    }

    private async Task WaitUntilOverAsync()
    {
        while (UntilStopped() is { } pause)
        {
            await _stopped.Task.WaitAsync(pause + Tick).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (TryEnd(EndedFor($"the lease was not renewed for {timeout.TotalSeconds} s; call Renew while you hold locks")))
        {
            GrpcLog.NotRenewed(logger, client);
        }

        while (UntilReleasable() is { } pause)
        {
            await _returned.Task.WaitAsync(pause + Tick).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        inner.StopReceiving();
    }

    private TimeSpan? UntilStopped()
    {
        MonotonicTime nodeDeadline = NodeDeadline;
        lock (_gate)
        {
            MonotonicTime now = BootTime.Now;
            _lease.Observe(now, nodeDeadline);
            MonotonicTime due = MonotonicTime.Min(_lease.Advance(now), now + ObserveInterval);
            return _lease.IsStopped ? null : due - now;
        }
    }

    private TimeSpan? UntilReleasable()
    {
        lock (_gate)
        {
            MonotonicTime now = BootTime.Now;
            return _lease.MayRelease(now) ? null : _lease.Promised - now;
        }
    }
}
