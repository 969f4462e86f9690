using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>The replicated state at one moment. States that are made of it are apart from the one that it shows and from each other.</summary>
public sealed class StateImage
{
    private readonly IReadOnlyList<ConfiguredNode> _nodes;
    private readonly byte[] _saved;
    private readonly LogIndex _through;
    private readonly ClusterConfiguration _configuration;
    private readonly MembershipMutations _mutations;
    private readonly uint _understood;

    internal StateImage(
        IReadOnlyList<ConfiguredNode> nodes, byte[] saved, LogIndex through, ClusterConfiguration configuration, MembershipMutations mutations, uint understood)
    {
        _nodes = nodes;
        _saved = saved;
        _through = through;
        _configuration = configuration;
        _mutations = mutations;
        _understood = understood;
    }

    internal EngineTraits Engine { get; init; } = EngineTraits.Of(ConsensusEngine.BuiltIn);

    /// <summary>Makes a state that equals the one that was taken down. On any thread.</summary>
    public ClusterState ToState()
    {
        ClusterState copy = new(_nodes, _mutations, _understood) { IsCopy = true, Engine = Engine };
        copy.Restore(_saved, _through, _configuration);
        return copy;
    }
}
