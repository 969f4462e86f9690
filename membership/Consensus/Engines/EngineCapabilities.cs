namespace Cluster.Consensus;

/// <summary>What an engine may offer beyond elections, replication, snapshots, reads and changes of voters.</summary>
[Flags]
public enum EngineCapabilities
{
    /// <summary>Nothing optional.</summary>
    None = 0,

    /// <summary>Nodes can stay in the cluster without a vote. Without it, every node votes once it has caught up.</summary>
    Learners = 1,

    /// <summary>A node's vote can count more than once.</summary>
    Weights = 2,

    /// <summary>One of two voters can go on alone after it has fenced the other.</summary>
    TwoNode = 4,

    /// <summary>Voters that stay away lose their vote, so that the majority shrinks.</summary>
    LastManStanding = 8,

    /// <summary>Leadership can be transferred to a chosen voter.</summary>
    Transfer = 16,

    /// <summary>Heartbeat interval and election timeouts can change while the node runs.</summary>
    Retiming = 32,

    /// <summary>Several voters can come and go in one change (joint consensus).</summary>
    JointChanges = 64,
}
