using Cluster.Membership.Protocol;

namespace Cluster.Client;

/// <summary>How to join a group. All members of a group name the same evidence, deadline and fate of late members.</summary>
/// <param name="Group">The group's name: 1 to 64 characters of <c>a-z 0-9 . _ -</c>.</param>
/// <param name="Endpoint">Where the other members reach this process.</param>
/// <param name="RequiredEvidence">
/// The weakest evidence on which the group may go on without a member's node; the same at all members.
/// </param>
public sealed record GroupJoinOptions(string Group, string Endpoint, Evidence RequiredEvidence = Evidence.ConfirmedByHuman)
{
    /// <summary>
    /// How long a member may take to acknowledge a generation, in whole milliseconds; null: the cluster's setting. At least one millisecond, at
    /// most 49 days (32 bits of them).
    /// </summary>
    public TimeSpan? AcknowledgeWithin { get; init; }

    /// <summary>What becomes of a member that takes longer; unspecified: the cluster's setting.</summary>
    public LateMember LateMember { get; init; }

    /// <summary>
    /// For a process that holds something for other processes: how long they may go on acting after its end, until they have noticed that. Its daemon takes
    /// it out of the group so much later than it sees it end; a member that leaves is gone at once. At most a minute; none by default.
    /// </summary>
    public TimeSpan GraceAfterExit { get; init; }

    /// <summary>
    /// Answers what operators ask of this member; null: it tells nothing of itself. Takes a question and gives an answer, both text of whatever form the
    /// group's members have agreed on, the answer of at most 900,000 bytes of UTF-8. Called on the thread pool, several times at once. What it throws is told
    /// to who asked.
    /// </summary>
    public Func<string, string>? Inspect { get; init; }

    /// <summary>
    /// Identifies this member's key, in at most 128 characters. From feature level 11 on, the other members get it through the
    /// replicated log as <see cref="Membership.GroupMember.KeyFingerprint"/>.
    /// </summary>
    public string KeyFingerprint { get; init; } = "";

    /// <summary>
    /// A question of at most 4,096 characters that the daemon puts to <see cref="Inspect"/> of each present member before the
    /// join. An answer that is not empty refuses the join, and the group is not disturbed. No answer within 3 s is no objection.
    /// It must begin with an ASCII letter, which keeps it apart from operators' orders.
    /// </summary>
    public string? Admission { get; init; }

    /// <summary>The member calls <see cref="IGroupMembership.Report"/> once a second. After 5 s without, it counts as hung.</summary>
    public bool ReportsHealth { get; init; }

    /// <summary>
    /// For a process that holds something for other processes and names them by <see cref="IGroupMembership.AddHolderAsync"/>.
    /// With a daemon that tracks holders it replaces <see cref="GraceAfterExit"/>.
    /// </summary>
    public HolderPolicy? Holders { get; init; }

    /// <summary>
    /// Names the protocol that the members speak, in at most 64 characters of <c>a-z 0-9 . _ -</c>. From feature level 11 on, a
    /// member of another kind is refused. A member without a kind may be of any, and is refused only by <see cref="RequiresKind"/>.
    /// </summary>
    public string Kind { get; init; } = "";

    /// <summary>
    /// Joins only a new group or one that is known to be of <see cref="Kind"/>, and keeps members without a kind out. Refused
    /// below feature level 11. Set it if the group's name does not come from an operator.
    /// </summary>
    public bool RequiresKind { get; init; }

    /// <summary>
    /// The member gives away nothing that <see cref="GroupChange.Started.Unfenced"/> members may hold (S3). If all members
    /// promise that, one that joins while the group waits for fencing gets an interim generation. Ignored below feature level 12.
    /// </summary>
    public bool TakesInterim { get; init; }

    /// <summary>
    /// The absolute path of a file with the bitmap of the member's <see cref="Membership.LockSummary"/>, followed by its stamp.
    /// The member sets a bit before it grants. If it ends before its holders, the group gets an interim generation that names
    /// the summary. Ignored below feature level 13.
    /// </summary>
    public string? SummaryFile { get; init; }

    /// <summary>
    /// Makes the member kernel-held: the locks are the kernel's, in the lock space of this name (1 to 64 characters), and this
    /// process only controls it. Such a member is gone only when it leaves explicitly, its node is fenced, or its machine has
    /// rebooted; the end of this process and disposal change nothing. A node has at most one in a group. It is never expelled:
    /// when it counts as hung (<see cref="ReportsHealth"/>) for <see cref="AcknowledgeWithin"/>, its node is fenced. So is one
    /// of two members that report each other as unreachable for the tolerance, if either also awaits the other. Needs root
    /// or the daemon's user, feature level 11, and the options that <see cref="ForKernel"/> sets.
    /// </summary>
    public string? KernelLockSpace { get; init; }

    /// <summary>
    /// Takes over this node's kernel-held member, whose process has ended or is this one, and starts a new generation. The member
    /// keeps its id, slot, evidence and deadline; <see cref="Endpoint"/> and <see cref="KeyFingerprint"/> are replaced. Refused
    /// if the node's present incarnation has no such member, or is being fenced. Cancelling it never leaves the group.
    /// </summary>
    public bool Adopts { get; init; }

    /// <summary>The options of a kernel-held member; see <see cref="KernelLockSpace"/>.</summary>
    /// <param name="lockSpace">The kernel's name.</param>
    /// <param name="endpoint">Where the other members reach this node's kernel.</param>
    public static GroupJoinOptions ForKernel(string lockSpace, string endpoint) => new(KernelGroupName(lockSpace), endpoint)
    {
        KernelLockSpace = lockSpace,
        Kind = "kernel",
        ReportsHealth = true,
        LateMember = LateMember.Fence,
    };

    /// <summary>
    /// The group for a kernel's lock space: <paramref name="prefix"/> and <paramref name="lockSpace"/>, if a group may be called
    /// that; otherwise their beginning in lower case, and a hash.
    /// </summary>
    public static string KernelGroupName(string lockSpace, string prefix = "") => KernelGroupNames.Of(prefix + lockSpace);

    internal void Validate()
    {
        // The daemon would take either for the join of an ordinary member.
        if (KernelLockSpace is "" || (Adopts && KernelLockSpace is null))
        {
            throw new ArgumentException($"group {Group} can't be joined for the kernel: name its lock space in KernelLockSpace");
        }

        if (Holders is { } holders
            && (!Enum.IsDefined(holders.Action) || holders.Timeout < TimeSpan.Zero || holders.Timeout > TimeSpan.FromDays(1)))
        {
            throw new ArgumentOutOfRangeException(
                nameof(Holders), holders, $"group {Group} can't be joined with this holder policy: give a timeout of at most a day");
        }

        if (AcknowledgeWithin is { } within && (within.TotalMilliseconds < 1 || within.TotalMilliseconds > uint.MaxValue))
        {
            throw new ArgumentOutOfRangeException(
                nameof(AcknowledgeWithin),
                within,
                $"group {Group} can't be joined with an acknowledgement deadline of {within}: give it 1 ms to 49 days, or null for the cluster's setting");
        }

        if (GraceAfterExit < TimeSpan.Zero || GraceAfterExit > TimeSpan.FromMinutes(1))
        {
            throw new ArgumentOutOfRangeException(
                nameof(GraceAfterExit), GraceAfterExit, $"group {Group} can't be joined with a grace period of {GraceAfterExit} after process exit: use at most a minute");
        }
    }

    internal uint AcknowledgeWithinMs => AcknowledgeWithin is { } within ? (uint)within.TotalMilliseconds : 0;
}
