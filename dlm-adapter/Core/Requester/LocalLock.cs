using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>One lock of one of this member's users.</summary>
internal class LocalLock(ulong number, Route route, string? owner)
{
    public readonly ulong Number = number;
    public readonly Route Route = route;

    /// <summary>See <see cref="WaitTerms.Owner"/>.</summary>
    public readonly string? Owner = owner;

    /// <summary>Its place below another lock; null when it is on a root.</summary>
    public LocalBranch? Branch;

    /// <summary>How many locks its user has below it.</summary>
    public int SubLocks;
    public LocalLockState State = LocalLockState.Asking;
    public uint Operation = 1;

    /// <summary>The newest operation that a master was asked for: one that was canceled before is not known there.</summary>
    public uint SentOperation;

    /// <summary>What it is on; for a sub-lock the name below its parent's resource.</summary>
    public ResourceName Resource => Branch?.Name ?? Route.Name;

    /// <summary>Null for a plain lock.</summary>
    public RangeTerms? Range => (this as LocalRangeLock)?.Terms;

    /// <summary>True once the first request was granted.</summary>
    public bool IsHeld;
    public LockMode Mode;
    public FencingToken Token;

    public LockMode Requested;
    public LockFlags Flags;

    /// <summary>
    /// The addressee of the operation under way; none while it is not sent. A request has one addressee at a time, and keeps it
    /// until that member refuses the request, hands it on in a move, or departs. So its release always follows it.
    /// </summary>
    public MemberId SentTo;

    /// <summary>A recovery may have made the addressee drop the request, so it gets another copy.</summary>
    public bool MustRepeat;

    /// <summary>How many such copies were sent. Only a refusal of the last one proves that the addressee has none.</summary>
    public uint Repeats;

    /// <summary>The user wants the conversion under way canceled; a new master has to be told again.</summary>
    public bool CancelWanted;

    /// <summary>Granted, but the user has not been told for want of a lease.</summary>
    public bool Undelivered;
    public bool Demoted;

    /// <summary>Its tree must not move meanwhile.</summary>
    public bool KeepsTree;

    /// <summary>What it knows of the value block; null when it never had to do with it.</summary>
    public HolderValue? Value;

    /// <summary>Blocking notices that wait for the user to be told of the grant.</summary>
    public PendingNotices HeldNotices;

    /// <summary>The operation under way, when it was not granted at once.</summary>
    public PendingWait? Wait;

    /// <summary>Held, idle, plain and alone on its route: a <see cref="LockEntry"/> says it all.</summary>
    public bool IsAtRest =>
        this is { State: LocalLockState.Held, Undelivered: false, Demoted: false, KeepsTree: false, SubLocks: 0, Branch: null, Value: null, Wait: null }
        && SentOperation == Operation
        && Operation <= ushort.MaxValue
        && Range is null
        && Route.IsAtRest;

    // Its neighbours: see LocalLocks.
    public LocalLock? Previous;
    public LocalLock? Next;

    /// <summary>An operation is under way, and has yet to be sent, or to be sent again.</summary>
    public bool IsUnsent => State == LocalLockState.Asking && (SentTo == MemberId.None || MustRepeat);

    public LockMessageBody.Request ToRequest() => new(Resource, Number, Operation, Requested, Flags)
    {
        Parent = Branch?.ParentNumber ?? 0,
        Range = Range,
        Repeats = Repeats,
    };

    /// <summary>Makes it a sub-lock, on the resource of this name below the parent's.</summary>
    public void Attach(ResourceName resource, LocalLock parent)
    {
        Branch = new LocalBranch(resource, parent);
        parent.SubLocks++;
    }

    /// <summary>Its user does not want it any more, so it does not keep its parent from being unlocked.</summary>
    public void Detach()
    {
        if (Branch is { Parent: { } parent })
        {
            parent.SubLocks--;
            Branch.Parent = null;
        }
    }
}
