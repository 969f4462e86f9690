using Cluster.Transport.Security;

namespace Cluster.Transport.Tests;

public sealed class LinkFailureTests
{
    [Theory]
    [InlineData("this node's links take TLS only, and this connection is plain", LinkFailureKind.Tls)]
    [InlineData("no certificate was presented", LinkFailureKind.Tls)]
    [InlineData("the certificate is not accepted: it has expired", LinkFailureKind.Tls)]
    [InlineData("this is cluster 'other'", LinkFailureKind.Rejected)]
    public void The_refusal_of_a_released_listener_is_classified_by_its_text(string refusal, LinkFailureKind kind) =>
        Assert.Equal(kind, LinkFailure.Of(new LinkRefusedException($"refused: {refusal}")).Kind);

    [Fact]
    public void A_released_dialer_recognizes_each_refusal_about_TLS() => Assert.All(
        [TlsRefusalText.PlainConnection, TlsRefusalText.NoCertificate, TlsRefusalText.BadCertificate("")],
        refusal => Assert.Matches(" (certificate|TLS) ", refusal));

    [Fact]
    public void A_local_failure_is_classified_whatever_its_text()
    {
        Assert.Equal(LinkFailureKind.Tls, LinkFailure.Of(new TlsHandshakeException("", new IOException())).Kind);
        Assert.Equal(LinkFailureKind.Tls, LinkFailure.Of(new LinkRefusedException("") { IsDisproved = true }).Kind);
        Assert.Equal(LinkFailureKind.Down, LinkFailure.Of(new IOException("the TLS connection was reset")).Kind);
    }
}
