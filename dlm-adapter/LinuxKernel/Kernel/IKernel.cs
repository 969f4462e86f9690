using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>The kernel's lock manager as its controller sees it, apart from its events.</summary>
internal interface IKernel
{
    /// <summary>A write to a lock space that the kernel has freed does nothing: its event follows.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    void Apply(KernelEffect effect);

    bool HasReachedPeers(Effect.CheckPeers check);

    /// <summary>Whether what it sends to a peer gets through on no path.</summary>
    bool IsCutFrom(string address);

    /// <summary>The connection that holds up the last release, if any; without the incarnation.</summary>
    Input.Lingers? FindLingering();

    KernelSurvey Survey();

    /// <summary>Whether a thread waits for the answer to an event, of whichever lock space; null if that can't be seen.</summary>
    bool? IsCallerWaiting();
}
