using Cluster.Client.Processes;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Who makes a gRPC call. Equal callers may act on each other's sessions.</summary>
/// <param name="Holder">The process that connected; for a client off the node, lockd, which holds locks in its place.</param>
/// <param name="RemoteName">The name in the certificate of a client off the node; otherwise null.</param>
internal sealed record GrpcCaller(ProcessIdentity Holder, string? RemoteName = null);
