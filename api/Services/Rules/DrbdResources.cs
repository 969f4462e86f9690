using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Supervision;

/// <summary>The package's agent for DRBD. A node is a candidate for its service only while it has the current data.</summary>
public static class DrbdResources
{
    public const string Agent = "ocf:clusterd:drbd";

    /// <summary>The parameter that names the DRBD resource.</summary>
    public const string Parameter = "resource";

    /// <summary>Whether a service promotes the DRBD resource of this name.</summary>
    public static bool IsIn(ServiceSpec spec, string name) => spec.Resources?.Any(each => NameOf(each) == name) == true;

    /// <summary>
    /// Whether the writes of these resources may be frozen while their node has no quorum. Their checks and stops then hang, and
    /// a stop that fails gets the healthy node fenced.
    /// </summary>
    public static bool MayFreeze(IEnumerable<ResourceSpec?> resources) => resources.Any(each => each?.Agent == Agent);

    /// <summary>Whether a label says that its node has the only current copy of one of a service's DRBD resources.</summary>
    internal static bool IsMarkOf(ServiceSpec spec, string label) =>
        NodeLabels.IsSoleCopy(label) && IsIn(spec, label[NodeLabels.SoleCopyPrefix.Length..]);

    /// <summary>Whether this device is one of such a resource's, which a secondary has too.</summary>
    internal static bool MayOwn(ResourceSpec resource, string device) =>
        resource.Agent == Agent && device.StartsWith("/dev/drbd", StringComparison.Ordinal);

    /// <summary>The condition that a resource brings with it; null if it is no DRBD resource.</summary>
    internal static ConditionSpec? ConditionOf(ResourceSpec resource) =>
        NameOf(resource) is { } name
            ? new ConditionSpec
            {
                Name = $"{resource.Name}-has-current-data",
                Check = ["/usr/bin/env", "clusterctl", "drbd", "check", name],
                EveryMs = 3000,
                TimeoutMs = 30_000,
                Fall = 2,
                Rise = 1,
            }
            : null;

    private static string? NameOf(ResourceSpec resource) =>
        resource.Agent == Agent ? resource.Parameters?.GetValueOrDefault(Parameter) : null;
}
