using Cluster.Client.Processes;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Who makes a gRPC call. Equal callers may act on each other's sessions.</summary>
/// <param name="Holder">The process that connected; for a client off the node, lockd, which holds locks in its place.</param>
/// <param name="Account">As whom it connected. A process that changes its user stays the same caller.</param>
internal sealed record GrpcCaller(ProcessIdentity Holder, ClientAccount Account)
{
    /// <summary>The name in the certificate of a client off the node; otherwise null.</summary>
    public string? RemoteName => Account.RemoteName;

    public bool Equals(GrpcCaller? other) => other is not null && Holder == other.Holder && RemoteName == other.RemoteName;

    public override int GetHashCode() => HashCode.Combine(Holder, RemoteName);
}
