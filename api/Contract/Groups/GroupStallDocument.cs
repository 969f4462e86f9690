using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>What keeps a group from granting some or all of its locks, whatever its state.</summary>
/// <param name="Cause">The kind of fault.</param>
/// <param name="Member">The member that is blamed.</param>
/// <param name="Node">That member's node.</param>
/// <param name="Detail">What is wrong, in one line.</param>
/// <param name="Remedy">What to do about it.</param>
public sealed record GroupStallDocument(GroupStallKind Cause, ulong Member, string Node, string Detail, string Remedy);

/// <summary>Why a group is stalled.</summary>
[JsonConverter(typeof(KebabCaseConverter<GroupStallKind>))]
public enum GroupStallKind
{
    /// <summary>A member has stopped reporting to its own daemon.</summary>
    Hung,

    /// <summary>A link between members is cut.</summary>
    Unreachable,

    /// <summary>A member is gone, and client processes that held locks through it have neither released them nor ended.</summary>
    Holder,
}
