using System.Net;
using Cluster.Transport.Security;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Where lockd serves gRPC.</summary>
public sealed record GrpcSettings
{
    /// <summary>The Unix socket for clients on the node; its folder must exist. Null: none.</summary>
    public string? Socket { get; init; }

    /// <summary>The address for clients off the node, which needs <see cref="Tls"/>. Null: none.</summary>
    public IPEndPoint? Listen { get; init; }

    /// <summary>The CA of those clients, and the certificate and key that lockd shows them.</summary>
    public PeerTlsFiles? Tls { get; init; }

    /// <summary>How long such a client may go without renewing its lease before its session is ended.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);
}
