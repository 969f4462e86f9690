namespace Cluster.Transport;

/// <summary>Who is at the other end of an inbound connection, as it said in its hello.</summary>
/// <param name="Node">Its number.</param>
/// <param name="Session">Tells lives of that node apart: an incarnation, or a number drawn at process start.</param>
/// <param name="Priority">The class of the frames that come over this connection.</param>
/// <param name="FeatureLevel">What it understands of what is spoken.</param>
/// <param name="History">Which history it went by when it connected.</param>
public readonly record struct LinkPeer(
    uint Node, ulong Session, LinkPriority Priority, uint FeatureLevel = LinkIdentity.FirstFeatureLevel, ulong History = 0)
{
    /// <summary>The fingerprint of the <see cref="Security.LinkKey"/> that it has proven to hold; null without one.</summary>
    public string? Key { get; init; }

    /// <summary>The certificate that it has shown; null without one.</summary>
    public Security.CertificateIdentity? Certificate { get; init; }
}
