namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>What a <see cref="PlockRecord"/> asks for.</summary>
internal enum PlockOperation : byte
{
    Lock = 1,
    Unlock = 2,
    Get = 3,

    /// <summary>From Linux 6.6: a signal has interrupted F_SETLKW.</summary>
    Cancel = 4,
}
