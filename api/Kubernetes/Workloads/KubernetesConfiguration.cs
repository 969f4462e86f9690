using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Configuration;

/// <summary>The Kubernetes cluster whose workers the nodes are.</summary>
/// <param name="Access">Its API server.</param>
internal sealed record KubernetesConfiguration(KubeAccess Access)
{
    /// <summary>The Nodes of the members that are not named as their Nodes.</summary>
    public IReadOnlyDictionary<string, string> NodeNames { get; init; } = new Dictionary<string, string>();

    /// <summary>The members that have the devices' secrets and the rights to release pods; empty if all have.</summary>
    public IReadOnlyList<string> Fencers { get; init; } = [];

    /// <summary>How long a Node may be NotReady beside a living daemon before it is fenced; null for no limit.</summary>
    public TimeSpan? FenceNotReadyAfter { get; init; }

    /// <summary>A member's Node. The kubelet registers its host name in lower case.</summary>
    public string NodeOf(string member) => NodeNames.GetValueOrDefault(member) ?? member.ToLowerInvariant();
}
