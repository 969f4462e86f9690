namespace Cluster.Locks;

/// <summary>What a master knows of a lock beside its modes.</summary>
[Flags]
public enum LockAttributes : byte
{
    /// <summary>Nothing special.</summary>
    None = 0,

    /// <summary>Its newest conversion had to give up the granted mode, or may have had to.</summary>
    Demoted = 1 << 0,

    /// <summary>It was asked for with <see cref="LockFlags.Persistent"/>, or adopted as an orphan.</summary>
    Persistent = 1 << 1,

    /// <summary>Its owner is gone.</summary>
    Orphan = 1 << 2,

    /// <summary>
    /// Its mode was granted with <see cref="LockFlags.ValBlk"/>: its holder has the value block and may write it.
    /// </summary>
    UsesValue = 1 << 3,
}
