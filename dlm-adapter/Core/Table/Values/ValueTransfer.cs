namespace Cluster.Locks;

/// <summary>What a change of mode does with the value block.</summary>
public enum ValueTransfer : byte
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Its contents go to the caller.</summary>
    Returned,

    /// <summary>The caller's contents go into it.</summary>
    Written,
}
