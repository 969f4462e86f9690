using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>The settings of one member of one lock space.</summary>
public sealed record LockSpaceOptions
{
    /// <summary>This member's stay in the group.</summary>
    public required MemberId Self { get; init; }

    /// <summary>The greatest <see cref="Weight"/>.</summary>
    public const int MaxWeight = 10;

    /// <summary>Who masters a resource; the same at all members.</summary>
    public MasteringPolicy Policy { get; init; } = MasteringPolicy.Directory;

    /// <summary>
    /// How much of the common work this member takes, from 0 to <see cref="MaxWeight"/>: its share of the directory, and which trees move to it. 0:
    /// none that another can do.
    /// </summary>
    public int Weight { get; init; } = 1;

    /// <summary>What this member can do. Only tests set less, for a member of an earlier release.</summary>
    public Abilities Abilities { get; init; } = Abilities.All;

    /// <summary>
    /// With up to so many members, heartbeats and recoveries use all links. With more, they pass through a few members. The
    /// greatest value among the members counts.
    /// </summary>
    public int MaxMeshMembers { get; init; } = 32;

    /// <summary>When trees move to another master.</summary>
    public MovingOptions Moving { get; init; } = new();

    /// <summary>How long an unused resource keeps its master, and a member remembers who that is.</summary>
    public TimeSpan IdleResource { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a message may go unacknowledged before it is sent again.</summary>
    public TimeSpan RetransmitAfter { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long an acknowledgement waits for a message that could carry it.</summary>
    public TimeSpan AcknowledgeAfter { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// How many messages of a generation that this member does not know yet are kept for each sender; more are refused and come
    /// again.
    /// </summary>
    public int MaxEarlyMessages { get; init; } = 4096;

    /// <summary>
    /// How many messages to one member may go unacknowledged before new requests and conversions wait here for its answers; what ends a lock never
    /// waits.
    /// </summary>
    public int MaxUnacknowledged { get; init; } = 16_384;

    /// <summary>
    /// How many of its users' newest locks a member keeps at hand. Older ones that rest are packed: they take a quarter of the memory, and a fraction of a
    /// microsecond more when they are used again.
    /// </summary>
    public int LocksAtHand { get; init; } = 1536;

    /// <summary>
    /// How many names or locks travel in one message during recovery; at most <see cref="Wire.LockMessageCodec.MaxBatch"/>.
    /// </summary>
    public int BatchSize { get; init; } = 256;

    /// <summary>
    /// How many bytes a value block has: a multiple of 8, from 8 to <see cref="LockTableOptions.MaxValueBlockSize"/>. The same at
    /// all members: one that differs from who joined before it ends its stay.
    /// </summary>
    public int ValueBlockSize { get; init; } = 32;

    /// <summary>
    /// How long an operation waits before it searches for a deadlock that it is part of, and again between searches; <see
    /// cref="WaitTerms.Never"/> for no searches.
    /// </summary>
    public TimeSpan DeadlockInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="LockTableOptions.JoinsFamilies"/>
    public bool JoinsFamilies { get; init; }

    /// <summary>False where no holder heeds blocking notices: none is sent, which saves a message for each wait.</summary>
    public bool NotifiesHolders { get; init; } = true;

    /// <summary>Deliberate faults, for canaries only.</summary>
    public LockSpaceMutations Mutations { get; init; }

    /// <summary>Deliberate faults in range locks, for tests only.</summary>
    public RangeMutations RangeMutations { get; init; }

    internal RecoveryMutations RecoveryMutations { get; init; }

    internal MoveMutations MoveMutations { get; init; }

    /// <summary>See <see cref="HeldLockCheck"/>.</summary>
    internal TimeSpan CheckHeldLocksEvery { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>See <see cref="WorkSlice"/>. A shell that sets it ticks while <see cref="LockSpaceCore.HasBacklog"/>.</summary>
    internal int SliceSize { get; init; } = int.MaxValue;

    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    internal static void Check(LockSpaceOptions options)
    {
        if (options.Self == MemberId.None)
        {
            throw new ArgumentException(
                "a lock space member needs the identity the group gave it; Self is none", nameof(options));
        }

        if (options.BatchSize is < 1 or > Wire.LockMessageCodec.MaxBatch)
        {
            throw new ArgumentException(
                $"BatchSize is {options.BatchSize}, but one message carries 1 to {Wire.LockMessageCodec.MaxBatch} entries",
                nameof(options));
        }

        if (options.IdleResource <= TimeSpan.Zero
            || options.RetransmitAfter <= TimeSpan.Zero
            || options.AcknowledgeAfter <= TimeSpan.Zero)
        {
            throw new ArgumentException(
                "IdleResource, RetransmitAfter and AcknowledgeAfter must be greater than zero", nameof(options));
        }

        if (options.MaxUnacknowledged < 1)
        {
            throw new ArgumentException($"MaxUnacknowledged is {options.MaxUnacknowledged}, but it must be at least 1", nameof(options));
        }

        if (options.MaxMeshMembers < 1)
        {
            throw new ArgumentException(
                $"MaxMeshMembers is {options.MaxMeshMembers}, but it must be at least 1", nameof(options));
        }

        if (options.Weight is < 0 or > MaxWeight)
        {
            throw new ArgumentException($"Weight is {options.Weight}, but it must be 0 to {MaxWeight}", nameof(options));
        }

        if (options.LocksAtHand < 0)
        {
            throw new ArgumentException($"LocksAtHand is {options.LocksAtHand}, but it cannot be negative", nameof(options));
        }

        WaitTerms.CheckInterval(options.DeadlockInterval);
    }
}
