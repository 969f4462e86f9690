namespace Cluster.Consensus;

/// <summary>What an engine is called and what it can do, and the texts that refuse what it can't.</summary>
/// <param name="Engine">The engine.</param>
/// <param name="Word">Its name in the configuration, the data folder and status.</param>
/// <param name="Capabilities">What it offers of the optional things.</param>
/// <param name="MaxVoters">The most voters. Without <see cref="EngineCapabilities.Learners"/> also the most nodes.</param>
public sealed record EngineTraits(ConsensusEngine Engine, string Word, EngineCapabilities Capabilities, int MaxVoters)
{
    private static readonly EngineTraits s_builtIn = new(
        ConsensusEngine.BuiltIn,
        "built-in",
        EngineCapabilities.Learners | EngineCapabilities.Weights | EngineCapabilities.TwoNode | EngineCapabilities.LastManStanding
            | EngineCapabilities.Transfer | EngineCapabilities.Retiming | EngineCapabilities.JointChanges,
        MaxVoters: 101);

    private static readonly EngineTraits s_dotNext =
        new(ConsensusEngine.DotNext, "dotnext", EngineCapabilities.None, MaxVoters: 7);

    /// <summary>Every engine, the default first.</summary>
    public static IReadOnlyList<EngineTraits> All { get; } = [s_builtIn, s_dotNext];

    /// <summary>The traits of an engine.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such engine.</exception>
    public static EngineTraits Of(ConsensusEngine engine) => engine switch
    {
        ConsensusEngine.BuiltIn => s_builtIn,
        ConsensusEngine.DotNext => s_dotNext,
        _ => throw new ArgumentOutOfRangeException(nameof(engine), engine, "this release has no such consensus engine"),
    };

    /// <summary>The engine with this <see cref="Word"/>; null when there is none.</summary>
    public static EngineTraits? Find(string word) => All.FirstOrDefault(traits => traits.Word == word);

    /// <summary>True when the engine has all of these.</summary>
    public bool Has(EngineCapabilities capabilities) => (Capabilities & capabilities) == capabilities;

    /// <summary>Why a setting that needs a capability is refused; null when the engine has it.</summary>
    /// <param name="needed">One capability.</param>
    /// <param name="setting">The setting or request as the user wrote it, for example <c>quorum.twoNode</c>.</param>
    public string? Refusal(EngineCapabilities needed, string setting) => Has(needed)
        ? null
        : $"{setting} needs {Describe(needed)}, which the consensus engine '{Word}' does not have; "
            + $"do without it, or use the engine '{s_builtIn.Word}'";

    /// <summary>Why a cluster can't have so many nodes; null when it can.</summary>
    /// <param name="nodes">How many it would have.</param>
    /// <param name="setting">The setting or request as the user wrote it, for example <c>nodes</c>.</param>
    public string? RefusalOfNodes(int nodes, string setting) => Has(EngineCapabilities.Learners) || nodes <= MaxVoters
        ? null
        : $"{setting}: {nodes} nodes are too many for the consensus engine '{Word}', which has no non-voting members and at most "
            + $"{MaxVoters} voters; keep to {MaxVoters} nodes, or use the engine '{s_builtIn.Word}'";

    /// <summary>Why fewer voters than nodes are refused; null when every node would vote, or the engine has learners.</summary>
    /// <param name="votersWanted">How many are to vote.</param>
    /// <param name="nodes">How many nodes there would be.</param>
    /// <param name="setting">The setting as the user wrote it, for example <c>quorum.voters</c>.</param>
    public string? RefusalOfVoters(int votersWanted, int nodes, string setting) =>
        votersWanted >= nodes
            ? null
            : Refusal(EngineCapabilities.Learners, $"{setting} ({votersWanted} voters for {nodes} nodes)");

    private static string Describe(EngineCapabilities capability) => capability switch
    {
        EngineCapabilities.Learners => "non-voting members",
        EngineCapabilities.Weights => "weighted votes",
        EngineCapabilities.TwoNode => "two-node mode",
        EngineCapabilities.LastManStanding => "last man standing",
        EngineCapabilities.Transfer => "leadership transfer to a chosen node",
        EngineCapabilities.Retiming => "election timing that changes at run time",
        EngineCapabilities.JointChanges => "changes of several voters at once",
        _ => capability.ToString(),
    };
}
