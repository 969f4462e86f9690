using Cluster.Consensus;

namespace Cluster.Runtime.Links;

/// <summary>
/// The protocol version in the handshake: the version in the low byte, the consensus engine in the high one. So a release that
/// knows of no engines speaks as a built-in node, and refuses the others too.
/// </summary>
internal static class PeerProtocol
{
    // Raised only for changes that peer.proto's rules can't express.
    private const int Version = 1;

    public static ushort Of(ConsensusEngine engine) => (ushort)(((int)engine << 8) | Version);

    /// <summary>Why a peer with another protocol version is refused; null when the engine is not the reason.</summary>
    public static string? RefusalOf(ConsensusEngine own, uint node, ushort theirs) =>
        EngineTraits.All.FirstOrDefault(other => other.Engine != own && Of(other.Engine) == theirs) is { } engine
            ? $"node {node} runs the consensus engine '{engine.Word}', and its peer '{EngineTraits.Of(own).Word}': "
                + "set the same consensus.engine on all nodes, and give the node that had the wrong one an empty data folder"
            : null;
}
