namespace Cluster.Fencing;

/// <summary>What follows when a power device reports a target as off before it was ordered to switch it off.</summary>
public enum AlreadyOff
{
    /// <summary>The reading can be evidence, but a suspect node is waited for as if it read on.</summary>
    Wait,

    /// <summary>The machine has stopped. The reading ends the wait for a suspect node, and can be evidence.</summary>
    Trust,

    /// <summary>The machine may be suspended. The reading ends no wait and is no evidence: an operator confirms.</summary>
    Confirm,

    /// <summary>The machine may be suspended. After the wait it is switched on and off, which discards a saved state.</summary>
    Cycle,
}
