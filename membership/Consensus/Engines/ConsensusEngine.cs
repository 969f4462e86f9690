namespace Cluster.Consensus;

/// <summary>
/// Whose Raft a cluster runs on. Fixed when the cluster is created; the numbers are those of the peer handshake.
/// </summary>
public enum ConsensusEngine
{
    /// <summary>This project's own Raft; the default.</summary>
    BuiltIn,

    /// <summary>The Raft of DotNext.Net.Cluster, over this project's log and links.</summary>
    DotNext,
}
