namespace Cluster.Membership;

/// <summary>What a leader, or the lone node of two, tells <see cref="FenceGate"/> beyond the replicated state.</summary>
internal readonly record struct GateObservations
{
    /// <summary>The failed attempts that count against <see cref="FencePolicy.AttemptsMax"/>.</summary>
    public int Failures { get; init; }

    public bool KubeletAnswers { get; init; }

    /// <summary>By this node's clock, the window is over for what began up to this log index.</summary>
    public ulong PassedThrough { get; init; }

    /// <summary>This node has fenced its peer by its own intent, which is not in the log yet.</summary>
    public bool HasUnrecordedFence { get; init; }

    /// <summary>Without the target, no majority would answer the leader.</summary>
    public bool CostsQuorum { get; init; }
}
