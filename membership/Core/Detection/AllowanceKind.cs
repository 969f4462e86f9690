namespace Cluster.Membership;

/// <summary>Why a node may be silent for as long as its <see cref="SilenceAllowance"/> gives.</summary>
public enum AllowanceKind
{
    /// <summary>No tolerance is set, so only its lease is waited for.</summary>
    Lease,

    /// <summary>The cluster's tolerance.</summary>
    Tolerance,

    /// <summary>Its daemon has announced a restart.</summary>
    Restart,

    /// <summary>It has not been heard since it joined, or since the leader's daemon started.</summary>
    Startup,

    /// <summary>It has not been heard since the cluster regained quorum.</summary>
    RegainedQuorum,

    /// <summary>It is in maintenance, and is waited for until an operator fences or confirms it.</summary>
    Maintenance,

    /// <summary>After a cold start, wait-for-all or the startup fencing policy leaves it to an operator.</summary>
    ColdStart,

    /// <summary>It has been silent so often that less than the tolerance is left.</summary>
    Flapping,

    /// <summary>A device, a new boot or an operator reports that it has stopped. Only its lease is waited for.</summary>
    Stopped,

    /// <summary>A fence operation is open for it. Only its lease is waited for.</summary>
    Fence,

    /// <summary>Its kubelet answers, so only its pod is away.</summary>
    Kubelet,
}
