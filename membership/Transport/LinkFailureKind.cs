namespace Cluster.Transport;

/// <summary>The kinds of reasons for which a connection is not made, or ends.</summary>
public enum LinkFailureKind
{
    /// <summary>It timed out, had no route, or was closed.</summary>
    Down,

    /// <summary>Nothing listens at the address.</summary>
    ConnectionRefused,

    /// <summary>The host name does not resolve.</summary>
    NameNotResolved,

    /// <summary>A certificate is not accepted, or only one end uses TLS.</summary>
    Tls,

    /// <summary>One end rejects the other for who it is.</summary>
    Rejected,
}
