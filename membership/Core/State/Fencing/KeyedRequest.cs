using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A fence request that carried an idempotency key, and the operation that answered it.</summary>
internal sealed record KeyedRequest(uint Node, FenceKind Kind, string Reason, OperationId Operation);
