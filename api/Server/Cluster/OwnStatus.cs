using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>What health probes need to know about the answering node.</summary>
/// <param name="Node">Its name.</param>
/// <param name="State">Null while the replicated state does not list it.</param>
/// <param name="Leader">Null if it knows none.</param>
/// <param name="HasLease">Whether its lease is valid.</param>
internal sealed record OwnStatus(string Node, NodeState? State, string? Leader, bool HasLease);
