using Cluster.Api.Planning;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Configuration;

/// <summary>The section <c>consensus</c> of the daemon's file, and what the engine that it names refuses of the rest.</summary>
internal static class ConsensusSection
{
    private static readonly Dictionary<string, ConsensusEngine> s_engines =
        EngineTraits.All.ToDictionary(traits => traits.Word, traits => traits.Engine, StringComparer.Ordinal);

    public static ConsensusEngine Read(YamlMap root)
    {
        YamlMap map = root.Map("consensus");
        ConsensusEngine engine = map.Word("engine", s_engines) ?? ConsensusEngine.BuiltIn;
        map.Close();
        return engine;
    }

    /// <summary>Reports each setting that the engine can't follow, at its line.</summary>
    public static void Check(ConsensusEngine engine, QuorumPolicy quorum, int nodes, YamlMap root, YamlMap quorumMap)
    {
        foreach ((string? key, string why) in EngineLimits.OfCluster(EngineTraits.Of(engine), quorum, nodes))
        {
            (key is null ? root : quorumMap).ErrorAt(key ?? "nodes", why);
        }
    }
}
