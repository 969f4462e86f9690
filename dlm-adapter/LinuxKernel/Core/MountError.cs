namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>The errno with which a mount fails.</summary>
internal enum MountError
{
    None = 0,

    /// <summary>EINVAL: the name or an address can't be used.</summary>
    Invalid = 22,

    /// <summary>ESHUTDOWN.</summary>
    Stopping = 108,

    /// <summary>ETIMEDOUT.</summary>
    TimedOut = 110,

    /// <summary>ECONNREFUSED: the cluster does not allow it.</summary>
    Refused = 111,
}
