using Cluster.Consensus;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <content>
/// The short way of an uncontended lock on the local master: see <see cref="UnrecordedGrants"/>. All is called under the gate.
/// </content>
internal sealed partial class LockSpaceHost
{
    private readonly UnrecordedGrants _unrecorded;

    // The time of the latest step, at most a tick ago.
    private MonotonicTime _steppedAt = MonotonicTime.DistantPast;

    // Steps under way. Each may go on to use the core, so nothing stays unrecorded within one.
    private int _steps;

    /// <summary>
    /// True when the latest request took the short way. A hint, read without the gate: users of remote locks don't take the gate
    /// a second time just to try.
    /// </summary>
    public bool GrantsAtOnce { get; private set; }

    /// <summary>
    /// Takes a lock on a root the short way, without a report: the grant is in <see cref="HostedLock.Held"/>. After false nothing
    /// has happened; ask with <see cref="Request"/>.
    /// </summary>
    public bool TryGrantAtOnce(HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms)
    {
        bool isGranted = TryGrantUnrecorded(asked, resource, mode, flags, terms);
        _counters.Requests += isGranted ? 1 : 0;
        return isGranted;
    }

    private bool TryGrantUnrecorded(HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms)
    {
        // The lease is asked last, at the moment of the grant (S2). That is the only clock reading on this path.
        GrantsAtOnce = !_ended && _steps == 0 && _unrecorded.CanGrant(resource, mode, flags, terms, _steppedAt) && _lease.IsHeld;
        if (GrantsAtOnce)
        {
            _unrecorded.Grant(asked, resource, mode, terms.Owner);
            _counters.Waiting++;
            _counters.Count(isGranted: true, isNew: true, _counters.Waits.Now);
        }

        return GrantsAtOnce;
    }

    /// <summary>To be called before the core, the list of locks or a lock's number is used outside a step.</summary>
    private void RecordGrants()
    {
        if (!_unrecorded.IsEmpty)
        {
            Step(0, static (_, _) => { });
        }
    }
}
