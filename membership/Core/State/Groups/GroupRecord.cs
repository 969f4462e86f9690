using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What the replicated state knows of one group. Read it; only <see cref="ClusterState"/> changes it.</summary>
public sealed class GroupRecord
{
    internal GroupRecord(string name, Evidence requiredEvidence)
    {
        Name = name;
        RequiredEvidence = requiredEvidence;
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The weakest evidence that lets it go on without a member's node; the first member to join while it is empty names it.</summary>
    public Evidence RequiredEvidence { get; internal set; }

    /// <summary>Whether it goes on without a node that may still run.</summary>
    internal bool AcceptsExpiredLease => RequiredEvidence == Evidence.LeaseExpired;

    /// <summary>How long a member may take to acknowledge a generation, as its members named it; null: the cluster's setting.</summary>
    public TimeSpan? AckDeadline { get; internal set; }

    /// <summary>What becomes of a member that takes longer, as its members named it; unspecified: the cluster's setting.</summary>
    public LateMember LateMember { get; internal set; }

    /// <summary>The kind of its members, or of its last ones; empty if none of them has named one.</summary>
    public string Kind { get; internal set; } = "";

    /// <summary>The kernel's name for it, if the kernel holds the locks of its members, or of its last ones; otherwise empty.</summary>
    public string KernelLockSpace { get; internal set; } = "";

    /// <summary>Whether its members outlive their processes.</summary>
    public bool IsKernelHeld => KernelLockSpace.Length > 0;

    /// <summary>Whether its member is a node's claim on a service, which is kernel-held and has no controller.</summary>
    public bool IsService => Name.StartsWith(ServiceNames.GroupPrefix, StringComparison.Ordinal);

    /// <summary>Whether it has more members than a lock space links in a mesh.</summary>
    internal bool IsLarge => Members.Count > 32;

    /// <summary>The newest generation that was started.</summary>
    public Generation Generation { get; internal set; }

    /// <summary>Where it stands.</summary>
    public GroupPhase Phase { get; internal set; }

    /// <summary>Members by their stay, in order of joining.</summary>
    public IReadOnlyCollection<GroupMemberRecord> Members => MemberMap.Values;

    /// <summary>Members that no start has named as departed yet; if the kernel holds it, all since it was last ready.</summary>
    public IReadOnlyCollection<DepartedMember> Departed => DepartedMap.Values;

    /// <summary>See <see cref="UnrecoveredDepartures"/>. They keep no slot, and block nothing.</summary>
    internal IReadOnlyList<GroupMember> Unrecovered { get; set; } = [];

    /// <summary>What holds it up, by the reports of its members and their daemons; null if they know of nothing.</summary>
    public GroupStall? Stall => GroupBlame.StallOf(this);

    internal MemberMap<GroupMemberRecord> MemberMap { get; } = new(static record => record.Member.Node);

    internal MemberMap<DepartedMember> DepartedMap { get; } = new(static gone => gone.Member.Node);

    /// <summary>The running incarnation that was fenced for it; none once it has worked again (L8).</summary>
    internal Incarnation FencedIncarnation { get; set; }

    /// <summary>A service keeps its empty group until it has worked again or is removed, or it could fence again (L8).</summary>
    internal bool MayBeForgotten => Phase == GroupPhase.Empty && (!IsService || FencedIncarnation == Incarnation.None);

    /// <summary>It works. That counts only once the fenced incarnation is out of it.</summary>
    internal void NoteWorking()
    {
        if (FencedIncarnation != Incarnation.None && Members.All(each => each.Member.Incarnation != FencedIncarnation))
        {
            FencedIncarnation = Incarnation.None;
        }
    }
}

/// <summary>A member as the replicated state knows it.</summary>
public sealed class GroupMemberRecord
{
    internal GroupMemberRecord(GroupMember member, ulong nonce, int processId, ulong processStart)
    {
        Member = member;
        Nonce = nonce;
        ProcessId = processId;
        ProcessStart = processStart;
    }

    /// <summary>What the others need to know.</summary>
    public GroupMember Member { get; internal set; }

    /// <summary>What its daemon last reported; null for a member that does not report.</summary>
    internal MemberHealth? Health { get; set; }

    /// <summary>Whether it has promised to report to its daemon, and has stopped.</summary>
    public bool IsHung => Health is { IsHung: true };

    /// <summary>Empty if it has named none.</summary>
    public string Kind { get; internal set; } = "";

    /// <summary>It shares the group with no member of unknown kind.</summary>
    internal bool RequiresKind { get; init; }

    /// <summary>It names no kind, and is known not to be a lock server.</summary>
    internal bool IsStranger { get; init; }

    /// <summary>It can serve an interim generation.</summary>
    internal bool TakesInterim { get; set; }

    /// <summary>No generation has started since it joined. Recorded only for a member that takes interim generations.</summary>
    internal bool IsNewcomer { get; set; }

    /// <summary>The text of its <see cref="LockSummary"/>; empty if it has none.</summary>
    internal string Summary { get; set; } = "";

    internal ulong SummarySerial { get; set; }

    /// <summary>It has sent only its first summary, which is empty and announces the next.</summary>
    internal bool HasAnnouncedSummary => SummarySerial == 1;

    /// <summary>Drawn by the joining process.</summary>
    public ulong Nonce { get; }

    /// <summary>Its process on its node.</summary>
    public int ProcessId { get; internal set; }

    /// <summary>That process's start time in clock ticks since boot.</summary>
    public ulong ProcessStart { get; internal set; }

    /// <summary>The newest generation it has acknowledged.</summary>
    public Generation Acknowledged { get; internal set; }
}

/// <summary>A member that is gone and about which the next start must tell.</summary>
/// <param name="Member">Who.</param>
/// <param name="Clean">
/// True when it is proven that it gives up nothing unawares: it left, its process ended, or its node is fenced. One that was expelled because it did not
/// acknowledge is none of these at first.
/// </param>
/// <param name="ProcessId">Its process on its node.</param>
/// <param name="ProcessStart">That process's start time in clock ticks since boot.</param>
public sealed record DepartedMember(GroupMember Member, bool Clean, int ProcessId, ulong ProcessStart)
{
    /// <summary>The <see cref="Cause"/> of a member that had stopped reporting.</summary>
    public const string Hung = "it hung";

    /// <summary>Processes on its node that still hold something of it, although the member itself has left or ended.</summary>
    public IReadOnlyList<int> Holders { get; init; } = [];

    /// <summary>Why it was expelled, if not for a late acknowledgement; otherwise empty.</summary>
    public string Cause { get; init; } = "";

    /// <summary>Still counts, so that its successor finds the group as it was left.</summary>
    internal bool RequiresKind { get; init; }

    /// <summary>The group's generation when it departed; zero if it took no interim generations.</summary>
    internal Generation LastGeneration { get; init; }

    /// <summary>It was in no generation, so no master has granted it anything.</summary>
    internal bool WasNewcomer { get; init; }

    /// <summary>The text of its <see cref="LockSummary"/>, which never changes; empty if it has none yet.</summary>
    internal string Summary { get; init; } = "";

    /// <summary>Later generations than this one name its summary; zero while it has none.</summary>
    internal Generation SummarizedIn { get; init; }
}
