namespace Cluster.Fencing.PoisonPill;

/// <summary>What a message asks its reader to do.</summary>
public enum PillAction
{
    /// <summary>Nothing: no message.</summary>
    None,

    /// <summary>Nothing but to note that it was read.</summary>
    Test,

    /// <summary>Reset the machine.</summary>
    Reset,

    /// <summary>Switch the machine off.</summary>
    Off,
}
