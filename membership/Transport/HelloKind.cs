namespace Cluster.Transport;

/// <summary>What follows a hello. It is the last byte of the hello's magic: a listener without that kind sees no hello.</summary>
internal enum HelloKind : byte
{
    /// <summary>Frames, after the answer.</summary>
    Frames = (byte)'K',

    /// <summary>After the answer a TLS handshake with <see cref="Security.LinkKey"/>s, and inside TLS a second hello.</summary>
    Tls = (byte)'S',

    /// <summary>Nothing: the dialer only checks who listens (<see cref="LinkProbe"/>).</summary>
    Probe = (byte)'P',
}
