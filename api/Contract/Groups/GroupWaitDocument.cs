namespace Cluster.Api.Contract;

/// <summary>One thing that a group waits for.</summary>
/// <param name="Kind">
/// A stable code: <c>quorum</c>, <c>commits</c>, <c>two-node</c>, <c>all-nodes</c>, <c>an-operator</c>, <c>restart</c>,
/// <c>suspect</c>, <c>member</c>, <c>end-of-process</c>, <c>fencing</c>, <c>ack</c>, <c>deadline</c> or <c>another-voter</c>.
/// Later releases may add codes.
/// </param>
/// <param name="Text">The wait in words, which may change in any release.</param>
/// <param name="Node">The node that is awaited; absent if the kind names no single node.</param>
public sealed record GroupWaitDocument(string Kind, string Text, string? Node = null);
