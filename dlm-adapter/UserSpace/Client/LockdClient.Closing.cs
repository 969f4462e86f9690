using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <content>
/// The end of the session. lockd is notified that the locks may pass on only when the user has disposed them, or the
/// client: until then the user may still act on them.
/// </content>
public sealed partial class LockdClient
{
    private static readonly TimeSpan GoodbyeTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _pinning = new();
    private volatile bool _hasRequested;
    private volatile bool _isGoodbyeConfirmed;
    private int _disconnected;
    private int _disposed;

    // Of a session that ClusterLocks has opened: its own, and one for each call that may still make a request.
    private int _pins = 1;
    private bool _isClosing;

    /// <summary>
    /// After <see cref="DisposeAsync"/>: lockd may have missed releases, so a persistent lock may stay as an orphan although it
    /// was unlocked.
    /// </summary>
    public bool IsGoodbyeUnconfirmed => _hasRequested && _connection.IsTracked && !_isGoodbyeConfirmed;

    /// <summary>
    /// Says goodbye: lockd releases what this session holds, except persistent locks, which stay as orphans. Stop using the
    /// locks first. Operations in flight end with <see cref="LockLostException"/>. If lockd does not confirm the goodbye within
    /// 2 s, it or its successor is notified in the background.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        // First the users lose their locks, then the server may give them away.
        End("the client was disposed", mayResume: _connection.NeedsGoodbye);
        Send(new ClientMessage { Goodbye = new Goodbye() });
        if (_hasRequested && _connection.IsTracked)
        {
            await _reading.Within(Lanes.Callers, GoodbyeTimeout).EndOn(Lanes.Callers);
        }

        _connection.GiveUp();
        await _connection.CloseAsync().On(Lanes.Callers);
        await _reading.On(Lanes.Callers);
        CloseIfUnused();
        await _notices.DisposeAsync().On(Lanes.Callers);
    }

    /// <summary>As <see cref="DisposeAsync"/>, and blocks meanwhile.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    internal bool IsDisposed => Volatile.Read(ref _disposed) != 0;

    /// <summary>The locks that it holds or waits for at this moment.</summary>
    internal HeldLock[] ListLocks() => [.. _locks.Values];

    /// <summary>Keeps the session open for a further user. False if its last pin and its last lock have gone.</summary>
    internal bool TryPin()
    {
        lock (_pinning)
        {
            Interlocked.Add(ref _pins, _isClosing ? 0 : 1);
            return !_isClosing;
        }
    }

    /// <summary>Without a pin, the session is disposed when its last lock is released.</summary>
    internal ValueTask UnpinAsync() => Interlocked.Decrement(ref _pins) == 0 && CloseToPins() ? DisposeAsync() : default;

    private void DisposeIfUnpinned()
    {
        if (Volatile.Read(ref _pins) == 0 && CloseToPins())
        {
            Lanes.Library.Queue(() => _ = DisposeAsync().AsTask());
        }
    }

    // The disposal comes later, and would take away a lock that a further user got in between.
    private bool CloseToPins()
    {
        lock (_pinning)
        {
            return _isClosing |= Volatile.Read(ref _pins) == 0 && _locks.IsEmpty;
        }
    }

    // After the loss; called whenever a condition may have become true.
    private void CloseIfUnused()
    {
        if (Volatile.Read(ref _disposed) == 0 && !_locks.IsEmpty)
        {
            if (Volatile.Read(ref _disconnected) != 0)
            {
                ReportKept();
            }

            return;
        }

        if (Volatile.Read(ref _disconnected) == 0)
        {
            Send(new ClientMessage { Goodbye = new Goodbye() });
        }
        else
        {
            _connection.Holders.Close(_isGoodbyeConfirmed || !_hasRequested);
        }
    }
}
