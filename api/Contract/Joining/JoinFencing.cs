namespace Cluster.Api.Contract;

/// <summary>The answering node's machine-specific fencing configuration. It is never copied automatically: an unexpectedly armed watchdog resets machines.</summary>
public sealed record JoinFencing
{
    /// <summary>The node that answered.</summary>
    public required string From { get; init; }

    /// <summary>The cluster's fence devices that target the new node; if empty, nothing could fence it.</summary>
    public required IReadOnlyList<string> Devices { get; init; }

    /// <summary>References to secrets that the cluster's fence devices need on every member, never the secrets.</summary>
    public required IReadOnlyList<string> Secrets { get; init; }

    /// <summary>Nodes that only devices in that daemon's configuration file can fence. If another daemon is the leader, its own file applies.</summary>
    public required IReadOnlyList<string> FileTargets { get; init; }

    /// <summary>The folder from which that daemon loads fencing plug-ins; absent when it loads none.</summary>
    public string? PlugIns { get; init; }

    /// <summary>The timeout of the watchdog that guards that machine, milliseconds; absent when none does.</summary>
    public long? WatchdogTimeoutMs { get; init; }

    /// <summary>The shared block devices on which that machine looks for poison pills; empty when it does not.</summary>
    public IReadOnlyList<string> PoisonPillDevices { get; init; } = [];
}
