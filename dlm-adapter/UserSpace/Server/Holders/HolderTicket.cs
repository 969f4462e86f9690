using Cluster.Client;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>One session's share in its process's registration as a holder.</summary>
internal sealed class HolderTicket(HolderProcess process, Task<string?> registration)
{
    public HolderProcess Process { get; } = process;

    /// <summary>Null once the daemon has registered the process; else why it has not. Never fails.</summary>
    public Task<string?> Registration { get; } = registration;

    /// <summary>Its session holds nothing, and calls <see cref="HolderTickets.Wake"/> before it requests a lock.</summary>
    public bool IsIdle { get; set; }
}
