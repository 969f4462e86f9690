namespace Cluster.Membership;

/// <summary>Where a group stands.</summary>
public enum GroupPhase
{
    /// <summary>It has no members.</summary>
    Empty,

    /// <summary>Stopped: it waits for proof about departed members.</summary>
    Stopped,

    /// <summary>Started: members recover and acknowledge.</summary>
    Starting,

    /// <summary>All members have acknowledged.</summary>
    Ready,
}
