namespace Cluster.Api.Contract;

/// <summary>A node's lease has expired, and the cluster waits for it. It keeps its incarnation and its locks meanwhile.</summary>
/// <param name="Since">When it was last heard (UTC).</param>
/// <param name="Allowance">
/// What decides the wait: <c>tolerance</c>, <c>lease</c>, <c>restart</c>, <c>maintenance</c>, <c>stopped</c>, <c>fence</c>,
/// <c>kubelet</c> or <c>two-node</c>; known only to the leader: <c>startup</c>, <c>regained-quorum</c>, <c>cold-start</c> or
/// <c>flapping</c>. Later releases may add codes.
/// </param>
/// <param name="WaitMs">
/// The silence after which it is declared down, in milliseconds, not counting time without a leader; absent if it is waited for
/// until an operator fences or confirms it.
/// </param>
public sealed record SuspicionDocument(DateTime Since, string Allowance, long? WaitMs = null)
{
    /// <summary>The allowance of a peer that the answering node, without quorum, waits for before it fences it.</summary>
    public const string TwoNode = "two-node";
}
