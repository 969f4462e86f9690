using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Asks the shell whether the kubelet of a silent node answers; see <see cref="ClusterNode.KubeletAnswered"/>.</summary>
/// <param name="Node">The node.</param>
/// <param name="Endpoint">Its kubelet's IP address and port.</param>
/// <param name="AskedAt">When the probe was ordered.</param>
/// <param name="Timeout">How long an answer is awaited.</param>
public sealed record KubeletProbe(NodeId Node, string Endpoint, MonotonicTime AskedAt, TimeSpan Timeout);
