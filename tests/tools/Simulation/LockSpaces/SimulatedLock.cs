using Cluster.Locks;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Simulation.LockSpaces;

/// <summary>One user's lock. It passes the member's reports on to the checker, under the id that the ledger knows.</summary>
internal sealed class SimulatedLock(LockMember member, LockSpaceChecker space, UserLock entry) : HostedLock
{
    public UserLock Entry => entry;

    /// <summary>Its user has exited. The ledger goes on counting it as held.</summary>
    public bool IsOrphan { get; set; }

    /// <summary>Each lock has a process of its own, so an adopter gets the orphan of the same entry.</summary>
    internal override int AdoptsFrom => entry.Number;

    public static LockStatus StatusOf(UserLock failed, LockFailure failure, string text) => failure switch
    {
        LockFailure.NotAvailable when failed.Flags.HasFlag(LockFlags.NoQueue) => LockStatus.Again,
        LockFailure.Canceled when failed.CancelTried => LockStatus.Canceled,
        LockFailure.Deadlock when failed.IsHeld => LockStatus.Deadlock,
        _ => throw new Violation($"{failed} on {failed.Resource} failed without cause, as {failure} {text}"),
    };

    protected internal override void OnGranted(LockGrant held) => Complete(LockStatus.Granted, held);

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held) =>
        Complete(StatusOf(entry, failure, text), held ?? default);

    protected internal override void OnBlocking(LockMode mode) => space.Noticed(member, new BlockingNotice(entry.Id, mode));

    // The ledger keeps a lost lock until the group has started without its member.
    protected internal override void OnLost(string reason)
    {
    }

    private void Complete(LockStatus status, LockGrant held) =>
        space.Completed(member, entry, new(entry.Id, entry.Operation, status, held.Mode, held.Token, held.Demoted));
}
