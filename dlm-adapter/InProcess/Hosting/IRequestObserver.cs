using Cluster.Consensus;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Keeps locks in the name of this member that may be given up as soon as somebody is interested in their resource. Called under the host's gate;
/// may call the host.
/// </summary>
internal interface IRequestObserver
{
    /// <summary>Somebody, here or elsewhere, is about to ask for a lock on this resource.</summary>
    void OnRequest(ResourceName resource);

    /// <summary>Time passes; called some times a second.</summary>
    void OnTick(MonotonicTime now);
}
