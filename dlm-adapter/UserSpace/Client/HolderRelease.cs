using System.Net.Sockets;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// All sessions of this process with one member of a lock space. The daemon keeps that member's locks from others while this
/// process is registered as their holder. If a session ends without a confirmed goodbye, this class reports to the lockd at the
/// same path, in the background and until it succeeds, that the session's locks are not used any more.
/// </summary>
internal sealed class HolderRelease
{
    private const int MaxSessionsPerMessage = 1000;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);

    // Static because the daemon knows only processes: one client must not speak for another that still holds a lock.
    private static readonly Lock s_gate = new();
    private static readonly Dictionary<ulong, HolderRelease> s_scopes = [];

    private readonly ulong _scope;
    private readonly ulong _member;
    private readonly string _stopSocket;
    private readonly (string Socket, string Space) _place;
    private readonly List<ulong> _unconfirmed = [];
    private int _open;

    // Cuts the pause short when the last session closes: the lock space waits for that.
    private TaskCompletionSource? _lastClosed;

    private volatile Task _releasing = Task.CompletedTask;

    private HolderRelease(ulong scope, ulong member, string stopSocket, (string Socket, string Space) place)
    {
        _place = place;
        _stopSocket = stopSocket;
        _scope = scope;
        _member = member;
    }

    /// <summary>A session that was just opened sends nothing before this has ended: the release would cover its locks.</summary>
    public Task Releasing => _releasing;

    // Under the gate. The member may have restored the sessions with an earlier one, so its registration protects those too.
    private bool IsUnused =>
        _open == 0 && !s_scopes.Values.Any(other => other._open > 0 && other._place == _place && other._member < _member);

    /// <summary>Counts a new session, before its first request. Null: this lockd does not register holders.</summary>
    public static HolderRelease? Open(Welcome welcome, string socketPath, string space)
    {
        if (welcome.HolderScope == 0)
        {
            return null;
        }

        lock (s_gate)
        {
            if (!s_scopes.TryGetValue(welcome.HolderScope, out HolderRelease? known))
            {
                known = new(welcome.HolderScope, welcome.Member, welcome.StopSocket, (socketPath, space));
                s_scopes.Add(welcome.HolderScope, known);
            }

            known._open++;
            return known;
        }
    }

    /// <summary>The session's connection is over, and its user has disposed all its locks. Called once.</summary>
    /// <param name="session">Its number.</param>
    /// <param name="socketPath">Where its lockd, or a successor, listens.</param>
    /// <param name="isConfirmed">lockd confirmed the goodbye, or the session never asked for a lock.</param>
    public void Close(ulong session, string socketPath, bool isConfirmed)
    {
        lock (s_gate)
        {
            if (--_open == 0)
            {
                _lastClosed?.TrySetResult();
            }

            if (!isConfirmed)
            {
                _unconfirmed.Add(session);
                if (_unconfirmed.Count == 1)
                {
                    _ = ReportAsync(socketPath);
                }
            }

            RemoveIfDone();
        }
    }

    private async Task ReportAsync(string socketPath)
    {
        await Lanes.Library.Yield();
        for (TimeSpan pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            ReleaseHolder request = new() { Member = _member };
            TaskCompletionSource lastClosed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (s_gate)
            {
                _lastClosed = lastClosed;
                request.Sessions.AddRange(_unconfirmed.Take(MaxSessionsPerMessage));
                request.IsLast = IsUnused;
            }

            ServerMessage? answer = await TryAskAsync(socketPath, request).On(Lanes.Library);
            if (answer?.HolderReleased is { IsDone: true } || await TryReleaseAtDaemonAsync().On(Lanes.Library))
            {
                lock (s_gate)
                {
                    _unconfirmed.RemoveRange(0, request.Sessions.Count);
                    if (_unconfirmed.Count == 0)
                    {
                        RemoveIfDone();
                        return;
                    }
                }
            }

            await lastClosed.Task.Within(Lanes.Library, answer?.Refused is null ? pause : PauseAfterRefusal).EndOn(Lanes.Library);
        }
    }

    private Task<bool> TryReleaseAtDaemonAsync()
    {
        lock (s_gate)
        {
            if (!IsUnused)
            {
                return Task.FromResult(false);
            }

            Task<bool> released = ReleaseAsync();
            _releasing = released;
            return released;
        }

        async Task<bool> ReleaseAsync()
        {
            await Lanes.Library.Yield();
            return await StoppingDaemon.TryReleaseAsync(_stopSocket, _member).On(Lanes.Library);
        }
    }

    private void RemoveIfDone()
    {
        if (_open == 0 && _unconfirmed.Count == 0)
        {
            s_scopes.Remove(_scope);
        }
    }

    /// <summary>Sends a report on a connection of its own. Null: there is no answer.</summary>
    public static async Task<ServerMessage?> TryAskAsync(string socketPath, ReleaseHolder request)
    {
        try
        {
            using CancellationTokenSource deadline = new(AnswerTimeout, Lanes.Library.Time);
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), deadline.Token).On(Lanes.Library);
            MessageConnection<ClientMessage, ServerMessage> connection = new(ClientLoop.Open(socket), ServerMessage.Parser);
            await using (connection.ConfigureAwait(false))
            {
                connection.TrySend(new ClientMessage { ReleaseHolder = request });
                return await connection.ReceiveAsync(deadline.Token).On(Lanes.Library);
            }
        }
        catch (Exception e) when (e is SocketException or IOException or InvalidDataException or OperationCanceledException)
        {
            return null; // No lockd runs at the moment.
        }
    }
}
