using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A group: the members of one lock space.</summary>
public sealed record GroupDocument
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>The kind of its members, or of its last ones, such as <c>lockd</c>; absent if they name none.</summary>
    public string? Kind { get; init; }

    /// <summary>The kernel's name for it, if the kernel holds its locks. Then only an unmount, fencing or a reboot ends a member.</summary>
    public string? KernelLockSpace { get; init; }

    /// <summary>Its state.</summary>
    public required GroupState State { get; init; }

    /// <summary>The newest generation that was started; it never decreases.</summary>
    public required ulong Generation { get; init; }

    /// <summary>The weakest evidence that lets it continue without a member's node.</summary>
    public required Evidence RequiredEvidence { get; init; }

    /// <summary>How long a member may take to acknowledge a generation, in milliseconds: the group's own, or the cluster's setting.</summary>
    public long AckDeadlineMs { get; init; }

    /// <summary>What happens to a member that takes longer: <c>expel</c> or <c>fence</c>.</summary>
    public string LateMember { get; init; } = "expel";

    /// <summary>The members, by slot.</summary>
    public required IReadOnlyList<GroupMemberDocument> Members { get; init; }

    /// <summary>Members that are gone since the newest start; if the kernel holds it, since it was last ready.</summary>
    public required IReadOnlyList<DepartedMemberDocument> Departed { get; init; }

    /// <summary>What it waits for: <c>quorum</c>, <c>fencing of n3 (...)</c>, <c>ack of n2</c>. Empty when nothing holds it up.</summary>
    public required IReadOnlyList<string> WaitsFor { get; init; }

    /// <summary>The same waits for programs, each with its kind. Absent from a daemon of 0.7.0 or earlier.</summary>
    public IReadOnlyList<GroupWaitDocument>? Waits { get; init; }

    /// <summary>The hung member, cut link or client process that holds it up, in any state; absent if there is none.</summary>
    public GroupStallDocument? Stall { get; init; }
}

/// <summary>The state of a group.</summary>
[JsonConverter(typeof(KebabCaseConverter<GroupState>))]
public enum GroupState
{
    /// <summary>Nobody is in it.</summary>
    Empty,

    /// <summary>Stopped: it waits for proof about departed members.</summary>
    Stopped,

    /// <summary>Started: members recover and acknowledge.</summary>
    Starting,

    /// <summary>All members have acknowledged.</summary>
    Ready,
}
