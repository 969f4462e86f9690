using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Quorum as the answering node sees it.</summary>
public sealed record QuorumDocument
{
    /// <summary>True when the answering node knows itself to belong to a majority: it leads a confirmed majority or holds a lease.</summary>
    public required bool Quorate { get; init; }

    /// <summary>
    /// True when the node can't know the present replicated state. Nodes, voters, groups and fence operations are then the last
    /// known ones.
    /// </summary>
    public bool Stale { get; init; }

    /// <summary>When (UTC) a stale state was last known to be current; absent if it is current, or never was since the daemon started.</summary>
    public DateTime? StaleSince { get; init; }

    /// <summary>The same as an age, in milliseconds.</summary>
    public long? StaleMs { get; init; }

    /// <summary>The leader's name; absent when none is known.</summary>
    public string? Leader { get; init; }

    /// <summary>The consensus term.</summary>
    public required ulong Term { get; init; }

    /// <summary>The answering node's consensus role.</summary>
    public required ConsensusRole Role { get; init; }

    /// <summary>The total weight of all votes.</summary>
    public required int Votes { get; init; }

    /// <summary>How many votes make a majority: more than half.</summary>
    public required int Majority { get; init; }

    /// <summary>The total vote weight of the voters that are up and heard; in a stale state, of those that are heard.</summary>
    public int VotesUp { get; init; }

    /// <summary>How many voters these are.</summary>
    public required int VotersUp { get; init; }

    /// <summary>The voters that are heard neither by the answering node nor by its leader. Absent from a daemon of 0.6.0.</summary>
    public IReadOnlyList<string>? NotHeard { get; init; }

    /// <summary>The voters, ordered by id; during a change of voters, those of the new configuration.</summary>
    public IReadOnlyList<string> Voters { get; init; } = [];

    /// <summary>During a change of voters: the previous voters, whose majority is also required. Empty otherwise.</summary>
    public IReadOnlyList<string> Outgoing { get; init; } = [];

    /// <summary>The nodes that replicate everything and do not vote.</summary>
    public IReadOnlyList<string> Learners { get; init; } = [];

    /// <summary>
    /// Wait-for-all: the nodes not seen since the cold start, without which nothing is granted. Known only to the leader; empty
    /// if no node is awaited.
    /// </summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>
    /// The nodes not seen since the cluster last assembled, which the settings leave to an operator. Known only to the leader.
    /// </summary>
    public IReadOnlyList<string> LeftToOperator { get; init; } = [];

    /// <summary>Why a pending change of voters is blocked; absent if none is. Known only to the leader.</summary>
    public string? VotersHeldUp { get; init; }

    /// <summary>
    /// Why the answering node does not participate yet: its data folder is empty, and it may be a voter that lost its data.
    /// Absent once it participates.
    /// </summary>
    public string? WaitsToTakePart { get; init; }

    /// <summary>
    /// The voters that came back with an empty or rolled-back data folder: their votes do not count until they have caught up.
    /// An empty folder is known only to the leader.
    /// </summary>
    public IReadOnlyList<string> VotersWithoutLog { get; init; } = [];

    /// <summary>Where and why the replicated log does not advance; absent while it does.</summary>
    public LogStallDocument? Stall { get; init; }

    /// <summary>The quorum policies in force.</summary>
    public QuorumValues? Policy { get; init; }

    /// <summary>The version of the settings in force; 0 before the cluster has any.</summary>
    public ulong SettingsVersion { get; init; }

    /// <summary>The answering node's lease.</summary>
    public required LeaseDocument Lease { get; init; }

    /// <summary>The last log index known to be committed.</summary>
    public required ulong CommitIndex { get; init; }

    /// <summary>The last log index applied on the answering node.</summary>
    public required ulong AppliedIndex { get; init; }
}

/// <summary>A node's right to act as a member. It ends by that node's own clock.</summary>
/// <param name="Held">Whether it is valid at this moment.</param>
/// <param name="RemainingMs">Milliseconds until it ends; 0 when it is not held.</param>
public sealed record LeaseDocument(bool Held, long RemainingMs);

/// <summary>A node's role in the replicated log.</summary>
[JsonConverter(typeof(KebabCaseConverter<ConsensusRole>))]
public enum ConsensusRole
{
    /// <summary>Follows a leader, or waits for one.</summary>
    Follower,

    /// <summary>Asks whether it could win an election.</summary>
    PreCandidate,

    /// <summary>Stands for election.</summary>
    Candidate,

    /// <summary>Leads.</summary>
    Leader,
}
