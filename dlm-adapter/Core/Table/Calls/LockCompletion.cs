namespace Cluster.Locks;

/// <summary>The end of one request or conversion. Each has exactly one.</summary>
/// <param name="Id">The lock.</param>
/// <param name="Operation">Which operation on that lock ended: 1 for its request, 2 for its first conversion, and so on.</param>
/// <param name="Status">How it ended.</param>
/// <param name="Mode">The mode held from now on; NL when the lock is gone.</param>
/// <param name="Token">The token of the mode held; <see cref="FencingToken.None"/> when the lock is gone.</param>
/// <param name="Demoted">
/// The granted mode was given up meanwhile to break a conversion deadlock (<see cref="LockFlags.ConvDeadlk"/>), or may have been
/// before the resource got a new master: others may have had the resource.
/// </param>
public readonly record struct LockCompletion(
    LockId Id,
    uint Operation,
    LockStatus Status,
    LockMode Mode,
    FencingToken Token,
    bool Demoted = false)
{
    /// <summary>Granted in the alternate mode (<see cref="LockFlags.AltPr"/>, <see cref="LockFlags.AltCw"/>).</summary>
    public bool AltMode { get; init; }

    /// <summary>
    /// Granted with <see cref="LockFlags.ValBlk"/>, but what the value block says is not to be relied on: somebody said so, or
    /// who may have changed it is gone. The next write makes it valid again.
    /// </summary>
    public bool ValueNotValid { get; init; }

    /// <summary>
    /// The value block was returned or written: counts its writes, this one included. A holder keeps it with its copy, for a new
    /// master.
    /// </summary>
    public ulong ValueSequence { get; init; }

    /// <summary>The lock has a range, which <see cref="LockTable.RangeOf"/> returns.</summary>
    public bool IsRange { get; init; }

    /// <summary>Where the contents lie that came with the grant, plus one; 0 when none came.</summary>
    internal int ValueAt { get; init; }
}
