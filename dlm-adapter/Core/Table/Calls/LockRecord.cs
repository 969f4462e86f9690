namespace Cluster.Locks;

/// <summary>All that a master knows of one lock: what it hands over to another master.</summary>
/// <param name="Resource">What it is on; for a sub-lock the name below its parent's resource.</param>
/// <param name="Id">The lock.</param>
/// <param name="Parent">The lock it is a sub-lock of; <c>default</c> for none.</param>
/// <param name="State">Its queue.</param>
/// <param name="Granted">The mode held; without meaning while Waiting.</param>
/// <param name="Requested">The mode wanted while Converting or Waiting.</param>
/// <param name="Flags">Of its newest operation.</param>
/// <param name="Attributes">The rest of what is known of it.</param>
/// <param name="Told">
/// The blocked modes that the holder was told of since its last grant, as a set of bits (bit n: mode n).
/// </param>
/// <param name="Operation">Its newest operation.</param>
/// <param name="Token">The token of the mode held.</param>
/// <param name="TimeLeft">
/// How long it may still wait: clocks of two machines have nothing in common. Null without a deadline.
/// </param>
public readonly record struct LockRecord(
    ResourceName Resource,
    LockId Id,
    LockId Parent,
    TableLockState State,
    LockMode Granted,
    LockMode Requested,
    LockFlags Flags,
    LockAttributes Attributes,
    byte Told,
    uint Operation,
    FencingToken Token,
    TimeSpan? TimeLeft)
{
    /// <summary>Its range; null for a plain lock.</summary>
    public RangeTerms? Range { get; init; }
}
