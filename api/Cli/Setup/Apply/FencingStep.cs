using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>One write to the cluster, which takes effect as a whole.</summary>
internal abstract record FencingStep
{
    private FencingStep()
    {
    }

    internal sealed record PutDevice(string Name, FenceDeviceSpec Device) : FencingStep;

    internal sealed record RemoveDevice(string Name) : FencingStep;

    internal sealed record PutTopology(IReadOnlyList<FenceTopologyEntry> Entries) : FencingStep;

    internal sealed record ChangeNode(string Name, NodeProperties Properties) : FencingStep;
}
