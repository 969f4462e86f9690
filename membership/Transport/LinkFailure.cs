using System.Net.Sockets;
using Cluster.Transport.Security;

namespace Cluster.Transport;

/// <summary>Why a connection was not made, or ended.</summary>
/// <param name="Kind">The kind of reason.</param>
/// <param name="Reason">The reason for an operator, without the address.</param>
public sealed record LinkFailure(LinkFailureKind Kind, string Reason)
{
    /// <summary>Whether the TLS handshake broke off without a refusal, as it also does when the other end restarts.</summary>
    public bool IsBrokenHandshake { get; init; }

    /// <summary>Classifies what an attempt to connect, or a connection, has thrown.</summary>
    public static LinkFailure Of(Exception error) => error switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } =>
            new(LinkFailureKind.ConnectionRefused, "connection refused"),
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } =>
            new(LinkFailureKind.NameNotResolved, "the name does not resolve"),
        TlsHandshakeException => new(LinkFailureKind.Tls, error.Message) { IsBrokenHandshake = true },
        LinkRefusedException { IsDisproved: true } => new(LinkFailureKind.Tls, error.Message),
        LinkRefusedException when TlsRefusalText.Matches(error.Message) => new(LinkFailureKind.Tls, error.Message),
        LinkRefusedException => new(LinkFailureKind.Rejected, error.Message),
        _ => new(LinkFailureKind.Down, error.Message),
    };
}
