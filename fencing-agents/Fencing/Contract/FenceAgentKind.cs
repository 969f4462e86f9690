namespace Cluster.Fencing;

/// <summary>By what means an agent stops its targets.</summary>
public enum FenceAgentKind
{
    /// <summary>It switches power.</summary>
    Power,

    /// <summary>It cuts the target off from shared storage or the network; the target runs on, and must be let in again when it joins.</summary>
    Fabric,

    /// <summary>The target stops itself, and the others wait it out.</summary>
    SelfFencing,

    /// <summary>A person does it.</summary>
    Human,

    /// <summary>It stops nothing and gives no evidence. It runs before the other devices of its level, and can fail the level.</summary>
    Veto,
}
