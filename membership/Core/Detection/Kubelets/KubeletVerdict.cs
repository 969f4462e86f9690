namespace Cluster.Membership;

/// <summary>What the probes of a kubelet have shown during its node's present silence.</summary>
internal enum KubeletVerdict
{
    /// <summary>It has never answered, or its answer does not matter.</summary>
    None,

    /// <summary>It has not been asked for long enough.</summary>
    Pending,

    /// <summary>It answers, or may be restarting.</summary>
    Running,

    /// <summary>It has stopped answering.</summary>
    Lost,
}
