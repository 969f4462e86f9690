using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What a requester, a leader or the lone node of two tells <see cref="FenceGate"/> beyond the state.</summary>
internal readonly record struct GateObservations
{
    /// <summary>The operator has not insisted on a fence that is known to fail.</summary>
    public bool OnlyIfItCanWork { get; init; }

    /// <summary>The requester's own file has no device for the target either.</summary>
    public bool HasNoDevice { get; init; }

    /// <summary>By the services' definitions and reports, no other node could take over.</summary>
    public bool HasNoSuccessor { get; init; }

    /// <summary>The failed attempts that count against <see cref="FencePolicy.AttemptsMax"/>.</summary>
    public int Failures { get; init; }

    public bool KubeletAnswers { get; init; }

    /// <summary>By this node's clock, the window is over for what began up to this log index.</summary>
    public ulong PassedThrough { get; init; }

    /// <summary>This node has fenced its peer by its own intent, which is not in the log yet.</summary>
    public bool HasUnrecordedFence { get; init; }

    /// <summary>Without the target, no majority would answer the leader.</summary>
    public bool CostsQuorum { get; init; }

    public static GateObservations Of(FenceOpen open) => new()
    {
        OnlyIfItCanWork = open.OnlyIfItCanWork,
        HasNoDevice = open.HasNoDevice,
        HasNoSuccessor = open.HasNoSuccessor,
    };
}
