using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Planning;

/// <summary>Converts between an engine in the API's documents and its traits.</summary>
public static class EngineKinds
{
    /// <summary>The engine as documents name it.</summary>
    public static EngineKind Of(EngineTraits engine) => engine.Engine switch
    {
        ConsensusEngine.BuiltIn => EngineKind.BuiltIn,
        ConsensusEngine.DotNext => EngineKind.Dotnext,
        _ => throw new ArgumentOutOfRangeException(nameof(engine), engine.Engine, "the API has no name for this engine"),
    };

    /// <summary>The traits of the engine that a document names. One of a later release is taken to have no limits.</summary>
    public static EngineTraits Traits(this EngineKind kind) =>
        EngineTraits.All.SingleOrDefault(engine => Of(engine) == kind) ?? EngineTraits.Of(ConsensusEngine.BuiltIn);
}
