using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <content>
/// The session's share in its process's registration. A lock is requested only with a ticket, and the ticket is returned only
/// without a lock; both are decided under the space's gate, so no grant can slip in between.
/// </content>
internal sealed partial class Session
{
    private volatile HolderTicket? _ticket; // changes under the space's gate; its registration has ended
    private bool _wasUsed;
    private bool _hasHolderTimeout;
    private volatile bool _sparesNode;

    public HolderTickets Holders => space.Holders;

    /// <summary>Whether the session has a share in a registration, idle or not.</summary>
    public bool HasTicket => _ticket is not null;

    public bool HasHolderTimeout => _hasHolderTimeout;

    /// <summary>
    /// If the session has no lock, and has ended or had none at the previous call either: returns the ticket, unless it can be
    /// kept as idle.
    /// </summary>
    public void ReturnTicketIfIdle()
    {
        lock (Space.Gate) // A goodbye that finds no ticket must find its release.
        {
            if (_locks.IsEmpty && (_isEnded || !_wasUsed) && _ticket is { } idle
                && (_isEnded || _isInDoubt || !Holders.TryKeepIdle(idle)))
            {
                Holders.Return(idle);
                _ticket = null;
            }

            _wasUsed = !_locks.IsEmpty;
        }
    }

    /// <summary>The session ends through no fault of its process, so only an operator's order may get the node fenced.</summary>
    public void SpareNode() => _sparesNode = space.Settings.Holders.Action == LateHolder.Fence;

    /// <summary>After <see cref="End"/>: if the session still holds locks, the lock space's holder timeout starts.</summary>
    public void Evict(bool isOrdered = false)
    {
        lock (Space.Gate) // The ticket must not be returned in between.
        {
            if (_ticket is { } ticket && HoldsAny && (isOrdered || !_sparesNode))
            {
                _hasHolderTimeout = true;
                Holders.Evict(ticket);
                Space.GateQueue.Resume(); // Its releases pause no longer.
            }
        }
    }

    private async ValueTask<bool> TakeAsync(TakeLock request)
    {
        if (Traits == SessionTraits.None && LostLocks.GraceBefore(this, request) is { IsCompleted: false } grace)
        {
            await Task.WhenAny(grace, Ending).ConfigureAwait(false);
        }

        if (((LockFlags)request.Flags & LockFlags.Orphan) != 0 && space.Orphaning is { IsCompleted: false } orphaning)
        {
            await Task.WhenAny(orphaning, Ending).ConfigureAwait(false);
        }

        while (!TryTake(request))
        {
            // What follows reads /proc and calls the daemon: not under the gate, nor on the loop.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (Process.HasEnded())
            {
                // A child has inherited the connection. The daemon could not protect its locks.
                End(ProcessEnded);
                StopReceiving();
                break;
            }

            HolderTicket ticket = await Holders.TakeAsync(Client.Holder, isRecorded: Record is not null).ConfigureAwait(false);
            await Space.GateQueue.WhenFreeAsync().ConfigureAwait(false);
            lock (Space.Gate)
            {
                (_ticket, _wasUsed) = (ticket, true);
            }
        }

        return true;
    }

    // False: the session has no ticket.
    private bool TryTake(TakeLock request)
    {
        lock (Space.Gate)
        {
            if (_isEnded || Space.Loss.IsLost)
            {
                return true; // Ended answers all open requests.
            }

            if (_ticket is not { } ticket)
            {
                return false;
            }

            if (ticket.Problem is { } problem)
            {
                // Until the ticket is returned as idle, so that requests in a row do not each wait for the daemon.
                string text = $"process {Process.Id} was not registered as a holder: {problem}";
                Send(ToFailed(request.Lock, LockFailure.Refused, text));
                return true;
            }

            _wasUsed = true;
            Holders.Wake(ticket);
            HandleTake(request);
            return true;
        }
    }
}
