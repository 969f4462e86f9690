namespace Cluster.Api.Cli.Http;

/// <summary>Puts a reverse proxy's prefix before each path. The API's paths and the links in its answers begin with /.</summary>
internal sealed class PathPrefixHandler(string prefix, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri asked = request.RequestUri!;
        request.RequestUri = new Uri(asked.GetLeftPart(UriPartial.Authority) + prefix + asked.PathAndQuery);
        return base.SendAsync(request, cancellationToken);
    }
}
