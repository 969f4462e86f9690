using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <content>How lockd ends a session. That takes no lock from the client: it may not have noticed yet.</content>
internal sealed partial class Session
{
    private readonly TaskCompletionSource _ending = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isDismissed; // changes under the space's gate
    private volatile bool _isEnded; // changes under the space's gate
    private bool _isAsked;

    /// <summary>The session was ended by <see cref="TryDismiss"/>: it holds nothing and gets nothing any more.</summary>
    public bool IsDismissed => _isDismissed;

    /// <summary>The client was sent <see cref="Ended"/>, and is granted nothing any more.</summary>
    public bool IsEnded => _isEnded;

    /// <summary>Why it has ended; null before.</summary>
    public string? EndReason { get; private set; }

    /// <summary>When it has ended, by <see cref="Environment.TickCount64"/>.</summary>
    public long EndedAtMs { get; private set; }

    /// <summary>Ends with <see cref="IsEnded"/>.</summary>
    public Task Ending => _ending.Task;

    /// <summary>Set when the process reports, on another connection, that it has stopped using this session's locks.</summary>
    public TaskCompletionSource ClientReleased { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Set when the session's locks are released.</summary>
    public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Tells the client that it is to finish and go, or that it may stay after all; once. For one caller.</summary>
    public void AskToLeave(bool isWanted)
    {
        lock (Space.Gate) // A replay repeats it.
        {
            if (_isAsked != isWanted)
            {
                _isAsked = isWanted;
                Send(new ServerMessage { Draining = new Draining { IsOn = isWanted } });
            }
        }
    }

    /// <summary>
    /// Ends the session if its client holds no lock: what only waits would, if it were granted, keep lockd there. Who holds one may take more until it has given up all, for it has to
    /// finish what it does.
    /// </summary>
    /// <param name="reason">Why; the client is told.</param>
    /// <returns>False: the client holds locks.</returns>
    public bool TryDismiss(string reason)
    {
        lock (Space.Gate)
        {
            if (!HoldsAny)
            {
                _isDismissed = true;
                End(reason);
            }

            return _isDismissed;
        }
    }

    /// <summary>Notifies the client, once, that its locks are lost, and gives up its waiting requests.</summary>
    public void End(string reason)
    {
        lock (Space.Gate)
        {
            if (!_isEnded)
            {
                MarkEnded(reason);
                GiveUpRequests();
                if (!_isHandedOver)
                {
                    _link?.SendLast(new ServerMessage { Ended = new Ended { Reason = LockdProtocol.Cut(reason) } });
                }
            }
        }
    }

    private void MarkEnded(string reason)
    {
        EndReason ??= reason;
        EndedAtMs = Environment.TickCount64;
        _isEnded = true;
        _ending.TrySetResult();
    }
}
