using System.Runtime.InteropServices;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>What members of a lock space say to each other.</summary>
public abstract partial record LockMessageBody
{
    private LockMessageBody()
    {
    }

    /// <summary>To the directory: who masters this? If nobody, let it be me.</summary>
    public sealed record Lookup(ResourceName Resource) : LockMessageBody
    {
        /// <summary>All members have called the name unused in this recovery; see <see cref="Canvass"/>.</summary>
        internal bool IsUnused { get; init; }
    }

    /// <summary>
    /// The directory's answer. <paramref name="TokenFloor"/>: the new master's tokens in this generation count on from here.
    /// </summary>
    public sealed record MasterIs(ResourceName Resource, MemberId Master, ulong TokenFloor) : LockMessageBody;

    /// <summary>
    /// To the directory: I no longer master this. <paramref name="TokenFloor"/>: how far my tokens have counted.
    /// </summary>
    public sealed record Forget(ResourceName Resource, ulong TokenFloor) : LockMessageBody;

    /// <summary>To the master: a new lock, please.</summary>
    public sealed record Request(
        ResourceName Resource, ulong Number, uint Operation, LockMode Mode, LockFlags Flags) : LockMessageBody
    {
        /// <summary>The sender's lock that it is to be a sub-lock of; 0 for none.</summary>
        public ulong Parent { get; init; }

        /// <summary>The range wanted; null for a plain lock.</summary>
        public RangeTerms? Range { get; init; }

        /// <summary>See <see cref="LocalLock.Repeats"/>.</summary>
        internal uint Repeats { get; init; }

        internal NotMaster Refusal() => new(Number, Operation) { Repeats = Repeats };
    }

    /// <summary>To the master: another mode, please.</summary>
    public sealed record Convert(ulong Number, uint Operation, LockMode Mode, LockFlags Flags) : LockMessageBody
    {
        /// <summary>What it leaves in the value block.</summary>
        public ValueContents Value { get; init; }
    }

    /// <summary>To the master: forget the conversion if it still waits.</summary>
    public sealed record Cancel(ulong Number, uint Operation) : LockMessageBody;

    /// <summary>To the master: the lock is given up, granted or not.</summary>
    public sealed record Unlock(ulong Number) : LockMessageBody
    {
        /// <summary>What to do with the value block.</summary>
        public LockFlags Flags { get; init; }

        /// <summary>What it leaves there.</summary>
        public ValueContents Value { get; init; }
    }

    /// <summary>
    /// From the master: an operation has ended. <paramref name="Deadlock"/>: the one that this was to break; null when there was
    /// none.
    /// </summary>
    public sealed record Completed(
        ulong Number,
        uint Operation,
        LockStatus Status,
        LockMode Mode,
        FencingToken Token,
        bool Demoted,
        IReadOnlyList<WaitEdge>? Deadlock = null) : LockMessageBody
    {
        /// <summary>What was in the value block, when it came with the grant.</summary>
        public ValueContents Value { get; init; }

        /// <summary>See <see cref="LockCompletion.ValueSequence"/>.</summary>
        public ulong ValueSequence { get; init; }

        /// <summary>See <see cref="LockCompletion.ValueNotValid"/>.</summary>
        public bool ValueNotValid { get; init; }

        /// <summary>The range granted; null for a plain lock, and without a grant.</summary>
        public RangeTerms? Range { get; init; }

        /// <summary>With <see cref="LockStatus.Again"/>: locks that were in the way; null if the master names none.</summary>
        public IReadOnlyList<LockId>? Obstacles { get; init; }

        /// <summary>The master has recovered only the generation before that of the message.</summary>
        public bool IsEarly { get; init; }
    }

    /// <summary>From somebody taken for the master: I am not; look again.</summary>
    public sealed record NotMaster(ulong Number, uint Operation) : LockMessageBody
    {
        /// <summary>Of the request; always 0 from a member without <see cref="Abilities.ExactRoutes"/>.</summary>
        internal uint Repeats { get; init; }
    }

    /// <summary>To the master: I hold these locks of yours. See <see cref="HeldLockCheck"/>.</summary>
    internal sealed record CheckLocks(IReadOnlyList<ulong> Numbers) : LockMessageBody;

    /// <summary>From the master: my table lacks these.</summary>
    internal sealed record LocksMissing(IReadOnlyList<ulong> Numbers) : LockMessageBody;

    /// <summary>From the master: a lock of yours is in the way.</summary>
    public sealed record Blocking(ulong Number, LockMode BlockedMode) : LockMessageBody;

    /// <summary>
    /// A search for a deadlock. To a master, without <paramref name="Blockers"/>: what does the last waiter wait for? To a member,
    /// with those of its locks that it waits for: what do their owners wait for?
    /// </summary>
    public sealed record Probe(
        ulong Search, IReadOnlyList<WaitEdge> Edges, IReadOnlyList<LockBlocker> Blockers) : LockMessageBody;

    /// <summary>
    /// A deadlock was found: does this edge still stand? Whoever is asked last, the master of the last edge, ends that wait.
    /// </summary>
    public sealed record Confirm(IReadOnlyList<WaitEdge> Cycle, int Step, ConfirmingRole Role) : LockMessageBody;

    /// <summary>To who uses a tree: it moves; send nothing about it until you hear who masters it.</summary>
    public sealed record Pause(ResourceName Resource, ulong Move) : LockMessageBody;

    /// <summary>To its master: I do.</summary>
    public sealed record Paused(ResourceName Resource, ulong Move) : LockMessageBody;

    /// <summary>To the new master: locks of the tree, parents before sub-locks, each queue in order.</summary>
    public sealed record TreeBlock(ResourceName Resource, IReadOnlyList<MovedLock> Locks) : LockMessageBody;

    /// <summary>
    /// To the new master: that was the tree. <paramref name="TokenCounter"/>: how far my tokens have counted. <paramref name="Members"/>: who has
    /// paused, without the new master.
    /// </summary>
    public sealed record TreeEnd(ResourceName Resource, ulong TokenCounter, IReadOnlyList<MemberId> Members) : LockMessageBody;

    /// <summary>To the directory: I have taken this from its master. Answered as a lookup.</summary>
    public sealed record TakeOver(ResourceName Resource, MemberId Former) : LockMessageBody;

    /// <summary>To who has paused: I am the master now, or still.</summary>
    public sealed record Moved(ResourceName Resource) : LockMessageBody;

    /// <summary>
    /// Recovery, to a member that does not know the sender: who it is. See <see cref="LockSpaceOptions.Weight"/>. Repeated as the
    /// heartbeat of an idle link.
    /// </summary>
    public sealed record Introduction(int Weight) : LockMessageBody
    {
        /// <summary>What the sender can do; the same in all its introductions.</summary>
        public Abilities Abilities { get; init; }

        /// <summary>The sender's node is busy. It repeats its introduction when that changes.</summary>
        public bool IsBusy { get; init; }

        internal int MaxMeshMembers { get; init; } = MeshLimit.Unlimited;

        /// <summary>Null leaves the sender's last alarm in force.</summary>
        internal LinkAlarm? Alarm { get; init; }
    }

    /// <summary>
    /// Recovery: nobody can say who masters these, because they were moving. Forget them; their holders tell the directory's member what they hold.
    /// </summary>
    public sealed record Unsettled(IReadOnlyList<ResourceName> Resources) : LockMessageBody;

    /// <summary>Recovery of an interim generation: a part of what is known about the locks of unfenced members.</summary>
    public sealed record TestimonyPart(ReadOnlyMemory<byte> Bytes, bool IsLast, bool IsOwnDeclaration = false) : LockMessageBody;

    /// <summary>Recovery, to the directory: I master these.</summary>
    public sealed record Mastered(IReadOnlyList<ResourceName> Resources) : LockMessageBody;

    /// <summary>Recovery, to every member: do you use this name?</summary>
    internal sealed record AskName(ResourceName Resource) : LockMessageBody;

    /// <summary>The answer.</summary>
    internal sealed record NameAnswered(ResourceName Resource, NameUse Use) : LockMessageBody;

    /// <summary>Recovery, to the new master: I hold these.</summary>
    public sealed record Holding(IReadOnlyList<AdoptedLock> Locks) : LockMessageBody
    {
        internal ReadOnlySpan<AdoptedLock> AsSpan() =>
            Locks is List<AdoptedLock> list ? CollectionsMarshal.AsSpan(list) : Locks.ToArray();
    }

    /// <summary>
    /// Recovery: I have sent all of this phase. <paramref name="LastCompleted"/> is the newest generation that the sender has
    /// recovered in full,
    /// <paramref name="MasteringSince"/> the generation since which it has not thrown away what it masters, <paramref
    /// name="ValueBlockSize"/> how many bytes its value blocks have.
    /// </summary>
    public sealed record PhaseDone(
        RecoveryPhase Phase, Generation LastCompleted, Generation MasteringSince, int ValueBlockSize) : LockMessageBody
    {
        /// <summary>What the sender depends on and a member of the generation lacks.</summary>
        public Abilities Needs { get; init; }
    }

    /// <summary>Recovery of a large lock space, from its coordinator: what all members reported with this phase.</summary>
    internal sealed record PhasePassed(
        RecoveryPhase Phase, MasterHistory Common, IReadOnlyList<(MemberId Member, MasterHistory History)> Exceptions)
        : LockMessageBody;
}
