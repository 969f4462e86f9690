namespace Cluster.Api.Contract;

/// <summary>A group's generation has ended.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Generation">The generation that ends.</param>
/// <param name="Reason">Why.</param>
/// <param name="Departed">The members that are gone or leaving.</param>
public sealed record GroupStopData(string Group, ulong Generation, string Reason, IReadOnlyList<ulong> Departed) : EventData;

/// <summary>A group's new generation: every departed member is proven stopped or has left gracefully.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Generation">The new generation.</param>
/// <param name="Members">The members, by slot.</param>
/// <param name="Departed">The members of the previous generation that have left the group.</param>
public sealed record GroupStartData(
    string Group, ulong Generation, IReadOnlyList<GroupEventMember> Members, IReadOnlyList<GroupEventMember> Departed) : EventData;

/// <summary>All members of a group have acknowledged.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Generation">The generation.</param>
public sealed record GroupReadyData(string Group, ulong Generation) : EventData;

/// <summary>Empty groups are no longer listed. One that is joined again continues with greater generations.</summary>
/// <param name="Groups">Their names.</param>
public sealed record GroupsForgottenData(IReadOnlyList<string> Groups) : EventData;

/// <summary>A group member in an event.</summary>
/// <param name="Member">The id of this group membership: the log index of its join.</param>
/// <param name="Slot">Its slot number.</param>
/// <param name="Node">The node it runs on.</param>
/// <param name="Incarnation">That node's incarnation.</param>
/// <param name="Endpoint">Where the other members reach it.</param>
public sealed record GroupEventMember(ulong Member, int Slot, string Node, ulong Incarnation, string Endpoint);
