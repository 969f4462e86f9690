namespace Cluster.Api.Contract;

/// <summary>The warnings of the answering node.</summary>
/// <param name="Warnings">Empty if there are none.</param>
public sealed record WarningList(IReadOnlyList<WarningDocument> Warnings)
{
    /// <summary>Whether the node runs under a hypervisor, which may pause it.</summary>
    public bool VirtualMachine { get; init; }
}
