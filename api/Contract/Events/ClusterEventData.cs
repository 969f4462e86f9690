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
