namespace Cluster.Api.Contract;

/// <summary>The cluster-wide settings were changed. <c>GET /v1/settings</c> shows them.</summary>
/// <param name="Version">The version that the change made; the first change makes 1.</param>
/// <param name="Who">Who changed them; absent if not given.</param>
public sealed record SettingsChangedData(ulong Version, string? Who) : EventData;

/// <summary>The set of voters, after a committed step of a change.</summary>
/// <param name="Voters">The voters.</param>
/// <param name="Outgoing">The voters of the outgoing configuration; empty unless two majorities are currently needed.</param>
/// <param name="Learners">The ids of the nodes that replicate the whole state and do not vote.</param>
public sealed record VotersChangedData(
    IReadOnlyList<EventVoter> Voters, IReadOnlyList<EventVoter> Outgoing, IReadOnlyList<uint> Learners) : EventData;

/// <summary>A voter in an event.</summary>
/// <param name="Id">Its node id.</param>
/// <param name="Votes">Its vote weight.</param>
public sealed record EventVoter(uint Id, uint Votes);

/// <summary>Wait-for-all has ended, and the cluster proceeds.</summary>
/// <param name="Who">Who chose to continue without the unseen nodes; absent if all were seen.</param>
public sealed record ClusterAssembledData(string? Who) : EventData;

/// <summary>A token was issued or revoked.</summary>
/// <param name="Id">The token's id.</param>
/// <param name="Action">Either issue or revoke.</param>
/// <param name="Detail">The same in words, with the role of a new access token.</param>
/// <param name="Who">Who did it.</param>
public sealed record TokenChangedData(string Id, string Action, string Detail, string Who) : EventData;

/// <summary>A write that has no kind of event of its own.</summary>
/// <param name="Action">What was done, such as cluster-shutdown, node-leave or log-level.</param>
/// <param name="Node">The node that it concerns; absent if there is none.</param>
/// <param name="Detail">The same in words.</param>
/// <param name="Who">Who did it; where the request came from, if it has no name.</param>
public sealed record ActionTakenData(string Action, string? Node, string Detail, string Who) : EventData;
