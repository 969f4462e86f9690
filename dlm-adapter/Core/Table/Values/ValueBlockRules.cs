namespace Cluster.Locks;

/// <summary>
/// When a value block is read and when it is written (Linux <c>dlm_lvb_operations</c>, OpenVMS "Lock Value Block"): upwards its
/// contents come along, downwards from a mode that writes they are left behind.
/// </summary>
public static class ValueBlockRules
{
    /// <summary>For a grant, when the operation has <see cref="LockFlags.ValBlk"/>.</summary>
    /// <param name="held">The mode held before; null for a new lock.</param>
    /// <param name="granted">The mode granted.</param>
    public static ValueTransfer OnGrant(LockMode? held, LockMode granted) => held switch
    {
        LockMode.PW => granted == LockMode.EX ? ValueTransfer.Returned : ValueTransfer.Written,
        LockMode.EX => ValueTransfer.Written,
        null or LockMode.NL => ValueTransfer.Returned,
        _ => granted >= held ? ValueTransfer.Returned : ValueTransfer.None,
    };

    /// <summary>For an unlock with <see cref="LockFlags.ValBlk"/>.</summary>
    public static ValueTransfer OnUnlock(LockMode held) =>
        LockCompatibility.IsExclusive(held) ? ValueTransfer.Written : ValueTransfer.None;
}
