using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The failures that a cluster survives.</summary>
public sealed record QuorumSimulationDocument
{
    /// <summary>The simulated nodes.</summary>
    public required IReadOnlyList<SimulatedNode> Nodes { get; init; }

    /// <summary>Whether two-node mode was assumed.</summary>
    public required bool TwoNode { get; init; }

    /// <summary>Whether last man standing was assumed.</summary>
    public required bool LastManStanding { get; init; }

    /// <summary>Whether wait-for-all was assumed.</summary>
    public required bool WaitForAll { get; init; }

    /// <summary>How many nodes vote.</summary>
    public required int Voters { get; init; }

    /// <summary>All votes together.</summary>
    public required int Votes { get; init; }

    /// <summary>The votes that a majority needs.</summary>
    public required int Needed { get; init; }

    /// <summary>How many voters may fail at once.</summary>
    public required FailureCountDocument Simultaneous { get; init; }

    /// <summary>
    /// How many voters may fail one after another, each after the cluster has fully handled the previous failure; absent if
    /// there are too many kinds of voters to compute it.
    /// </summary>
    public FailureCountDocument? Successive { get; init; }

    /// <summary>Every set of voters whose failure at once is survived, small ones first; absent with more than 10 voters.</summary>
    public IReadOnlyList<IReadOnlyList<string>>? Survived { get; init; }

    /// <summary>The minimal sets of voters whose simultaneous failure is not survived; absent with more than 10 voters.</summary>
    public IReadOnlyList<IReadOnlyList<string>>? Fatal { get; init; }

    /// <summary>The nodes whose failure alone does harm.</summary>
    public required IReadOnlyList<SinglePointDocument> SinglePointsOfFailure { get; init; }

    /// <summary>The outcome of a cold start, by the number of missing voters, up to the first number with which the cluster never starts.</summary>
    public required IReadOnlyList<ColdStartDocument> ColdStarts { get; init; }

    /// <summary>Every split of the voters into two sides; absent with more than 10 voters.</summary>
    public IReadOnlyList<PartitionDocument>? Partitions { get; init; }

    /// <summary>If nodes were given: the outcome when they fail simultaneously.</summary>
    public FailureDocument? AtOnce { get; init; }

    /// <summary>If nodes were given: the outcome when they fail one after another, up to the failure that stops the cluster.</summary>
    public IReadOnlyList<FailureDocument>? InTurn { get; init; }

    /// <summary>If sides were given: which of them continues.</summary>
    public PartitionDocument? Partition { get; init; }

    /// <summary>Human-readable remarks on this design.</summary>
    public required IReadOnlyList<string> Remarks { get; init; }
}

/// <summary>How many failures are survived.</summary>
/// <param name="Guaranteed">This many, whichever nodes fail.</param>
/// <param name="Possible">This many, in the best case.</param>
public sealed record FailureCountDocument(int Guaranteed, int Possible);

/// <summary>A node whose failure alone does harm.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Harm">The effect of its failure.</param>
public sealed record SinglePointDocument(string Node, SinglePointHarm Harm);

/// <summary>The effect of one node's failure.</summary>
[JsonConverter(typeof(KebabCaseConverter<SinglePointHarm>))]
public enum SinglePointHarm
{
    /// <summary>The others have no quorum without it.</summary>
    QuorumIsLost,

    /// <summary>The others are arbiters.</summary>
    NobodyServes,

    /// <summary>No device can prove it stopped: what it held waits for a human's word.</summary>
    NeedsHuman,
}

/// <summary>A cold start without some voters.</summary>
/// <param name="Missing">The number of missing voters.</param>
/// <param name="Worst">When those with the most votes are missing.</param>
/// <param name="Best">When those with the fewest are.</param>
public sealed record ColdStartDocument(int Missing, ColdStartOutcome Worst, ColdStartOutcome Best);

/// <summary>The outcome of a cold start.</summary>
[JsonConverter(typeof(KebabCaseConverter<ColdStartOutcome>))]
public enum ColdStartOutcome
{
    /// <summary>It starts.</summary>
    Starts,

    /// <summary>There is a majority, but wait-for-all holds it until all were seen or an operator says to go on without them.</summary>
    WaitsForAll,

    /// <summary>There is no majority.</summary>
    NoQuorum,
}

/// <summary>The outcome of failures.</summary>
/// <param name="Failed">The nodes that failed.</param>
/// <param name="Survived">Whether lock managers are still served.</param>
/// <param name="Verdict">Why.</param>
/// <param name="Votes">The votes that are left.</param>
/// <param name="Needed">The votes that a majority needs.</param>
/// <param name="NeedHuman">Failed nodes that no device can prove stopped: what they held waits for a manual confirmation.</param>
public sealed record FailureDocument(
    IReadOnlyList<string> Failed, bool Survived, QuorumOutcome Verdict, int Votes, int Needed, IReadOnlyList<string> NeedHuman);

/// <summary>The outcome of a partition.</summary>
/// <param name="Sides">The sides.</param>
/// <param name="GoesOn">The side that continues; absent if none does.</param>
/// <param name="Verdict">Why.</param>
/// <param name="NeedHuman">Nodes on other sides that no device can prove stopped: what they held waits for a manual confirmation.</param>
public sealed record PartitionDocument(
    IReadOnlyList<IReadOnlyList<string>> Sides, IReadOnlyList<string>? GoesOn, QuorumOutcome Verdict, IReadOnlyList<string> NeedHuman);

/// <summary>Why a cluster continues or stops.</summary>
[JsonConverter(typeof(KebabCaseConverter<QuorumOutcome>))]
public enum QuorumOutcome
{
    /// <summary>More than half of the votes are there.</summary>
    Majority,

    /// <summary>Two-node mode: one goes on as soon as it has proven the other stopped.</summary>
    ByFencing,

    /// <summary>There is quorum, but only arbiters are left.</summary>
    NobodyServes,

    /// <summary>No more than half of the votes are there.</summary>
    NoQuorum,
}
