namespace Cluster.Tests.Support.Matrix;

/// <summary>What the operator does, as the manual describes it.</summary>
public enum Work
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>A node is drained, and stays so.</summary>
    Drain,

    /// <summary>A node is put into maintenance, and stays so.</summary>
    Maintenance,

    /// <summary>A node is drained and put into maintenance, and stays so.</summary>
    DrainedMaintenance,

    /// <summary>A node is put into maintenance, and then falls silent for good with its locks.</summary>
    SilentMaintenance,

    /// <summary>A node stops in order and boots again.</summary>
    Reboot,

    /// <summary>A node is drained, rebooted and resumed.</summary>
    DrainedReboot,

    /// <summary>A daemon restarts in place.</summary>
    Restart,

    /// <summary>A node's <c>lockd</c> is stopped, and stays away.</summary>
    LockdStop,

    /// <summary>One node restarts with a newer release, and the others keep the older one.</summary>
    Upgrade,

    /// <summary>A new machine is added and started.</summary>
    AddNode,

    /// <summary>A node is drained, stopped and removed.</summary>
    RemoveNode,

    /// <summary>A node is removed, and a new machine is added in its place.</summary>
    ReplaceNode,

    /// <summary>A node is given a second vote, which is then taken back.</summary>
    Votes,

    /// <summary>A cluster setting changes.</summary>
    Settings,

    /// <summary>A node's fence device is defined anew.</summary>
    Devices,

    /// <summary>A node is fenced on request, and boots again.</summary>
    Drill,

    /// <summary>The service is moved to another node.</summary>
    Move,

    /// <summary>The whole cluster is shut down.</summary>
    Shutdown,

    /// <summary>The machines boot after a shutdown.</summary>
    ColdStart,

    /// <summary>The service is restarted on its node.</summary>
    ServiceBounce,

    /// <summary>The service is left unmanaged for a while, and is handed back.</summary>
    Unmanaged,

    /// <summary>What a condition of the service checks is stopped on its node, and stays so.</summary>
    UnmetCondition,

    /// <summary>What the service needs is away until it has failed everywhere. No command starts it again.</summary>
    ServiceRetry,
}
