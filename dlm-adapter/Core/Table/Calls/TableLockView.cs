namespace Cluster.Locks;

/// <summary>What a master knows of one lock.</summary>
/// <param name="Resource">What it is on; for a sub-lock the name below its parent's resource.</param>
/// <param name="State">Its queue.</param>
/// <param name="Granted">The mode held; NL while Waiting.</param>
/// <param name="Requested">The mode wanted; the mode held when nothing is wanted.</param>
/// <param name="Operation">Its newest operation.</param>
/// <param name="Token">The token of the mode held.</param>
/// <param name="Parent">The lock it is a sub-lock of; <c>default</c> for none.</param>
/// <param name="Attributes">The rest.</param>
public readonly record struct TableLockView(
    ResourceName Resource,
    TableLockState State,
    LockMode Granted,
    LockMode Requested,
    uint Operation,
    FencingToken Token,
    LockId Parent,
    LockAttributes Attributes)
{
    /// <summary>Its newest conversion had to give up the granted mode, or may have had to.</summary>
    public bool Demoted => (Attributes & LockAttributes.Demoted) != 0;

    /// <summary>Its range; null for a plain lock.</summary>
    public RangeTerms? Range { get; init; }
}
