namespace Cluster.Fencing;

/// <summary>An order that is left out, because its device could act only in the turn of the other of two nodes (L9).</summary>
internal static class LateOrder
{
    public const string Detail =
        "It answered too late to act within this node's turn, so it got no order. Raise its --off-timeout.";

    /// <summary>Whether an order may go out now.</summary>
    public static async Task<bool> IsAllowedAsync(FenceRequest request, PowerState wanted) =>
        wanted != PowerState.Off || request.MayOrder is not { } ask || await ask().ConfigureAwait(false);
}
