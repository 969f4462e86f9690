namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>/dev/dlm_plock.</summary>
internal interface IPlockDevice
{
    /// <summary>The most records in one <see cref="Write"/>: IOV_MAX.</summary>
    const int MaxWrite = 1024;

    /// <summary>True as soon as there is a record to read; false after the timeout.</summary>
    bool Wait(int timeoutMs);

    /// <summary>Has the kernel copy its next record to exactly this place. It never delivers that record again.</summary>
    bool TryRead(ref PlockRecord place);

    /// <summary>One system call: if the process is killed, the kernel has all these answers or none.</summary>
    void Write(ReadOnlySpan<PlockRecord> answers);
}
