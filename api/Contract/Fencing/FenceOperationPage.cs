namespace Cluster.Api.Contract;

/// <summary>Fence operations, oldest first.</summary>
/// <param name="Operations">At most the requested number.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record FenceOperationPage(IReadOnlyList<FenceOperationDocument> Operations, string? Next)
{
    /// <summary>In two-node mode without quorum: the answering node's attempts on its peer. Absent without any.</summary>
    public UnrecordedFenceDocument? Unrecorded { get; init; }
}
