using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Cluster.Fencing.Http;

namespace Cluster.Fencing.Redfish.Http;

/// <summary>
/// Sends requests to one service and nowhere else: a path that names another host is taken as a path at this one, a redirection elsewhere is refused. What comes back is bounded in
/// time and size, whatever the service does.
/// </summary>
internal sealed class RedfishHttp : IDisposable
{
    private const int LargestBodyBytes = 1024 * 1024;
    private const int LargestHeadKilobytes = 64;
    private const int MostRedirections = 3;
    private const int LongestLink = 2048;

    private readonly RedfishOptions _options;
    private readonly BoundedHttpClient _client;
    private string? _complaint;
    private bool _answered;

    public RedfishHttp(RedfishOptions options)
    {
        _options = options;
        var handler = new SocketsHttpHandler
        {
            ActivityHeadersPropagator = null,
            MaxResponseHeadersLength = LargestHeadKilobytes,
            ConnectTimeout = options.AnswerLimit,
        };
        if (options.Trust is { } trust)
        {
            handler.SslOptions = trust.Handshake(options.CertificateName, complaint => _complaint = complaint);
            handler.SslOptions.CipherSuitesPolicy = options.HasLegacyCiphers ? CipherSuites.Legacy() : null;
        }

        _client = new BoundedHttpClient(handler);
    }

    /// <summary>The path within this service of what a service gave as a link: absolute or not, whatever host it names.</summary>
    public string? PathOf(string? link)
    {
        if (string.IsNullOrWhiteSpace(link) || link.Length > LongestLink || !Uri.TryCreate(_options.Origin, link, out var uri))
        {
            return null;
        }

        return uri.PathAndQuery.StartsWith('/') ? uri.PathAndQuery : null;
    }

    /// <exception cref="RedfishException">No whole answer came.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    public async Task<RedfishAnswer> SendAsync(RedfishRequest request, Deadline deadline, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline.AtMost(_options.AnswerLimit));
        try
        {
            for (var redirections = 0; ; redirections++)
            {
                using var response = await SendOnceAsync(request, limit.Token).ConfigureAwait(false);
                _answered = true;
                if ((int)response.StatusCode is not (301 or 302 or 303 or 307 or 308) || response.Headers.Location is null)
                {
                    return await ReadAsync(response, limit.Token).ConfigureAwait(false);
                }

                request = Redirect(request, response, redirections);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new RedfishException(
                _answered ? FenceFailure.TimedOut : FenceFailure.Unreachable,
                Recovery.Repeat,
                Silence(request))
            {
                Reached = _answered,
                IsSilence = true,
            };
        }
        catch (HttpRequestException error)
        {
            throw Failure(error);
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            throw Broken();
        }
    }

    public void Dispose() => _client.Dispose();

    private async Task<HttpResponseMessage> SendOnceAsync(RedfishRequest request, CancellationToken cancellation)
    {
        // Put together as text: the path may begin with two slashes, and must not become a host then.
        var uri = new Uri(_options.Origin.GetLeftPart(UriPartial.Authority) + request.Path);
        using var message = new HttpRequestMessage(request.Method, uri) { Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        message.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        message.Headers.Add("OData-Version", "4.0");
        if (request.Header is { } header)
        {
            message.Headers.Add(header.Key, header.Value);
        }

        if (request.Body is { } body)
        {
            message.Content = new ByteArrayContent(body);
            message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        }

        return await _client.SendAsync(message, cancellation).ConfigureAwait(false);
    }

    private RedfishRequest Redirect(RedfishRequest request, HttpResponseMessage response, int redirections)
    {
        var to = new Uri(_options.Origin, response.Headers.Location!);
        var same = Uri.Compare(to, _options.Origin, UriComponents.SchemeAndServer, UriFormat.UriEscaped, StringComparison.OrdinalIgnoreCase) == 0;
        var keepsMethod = (int)response.StatusCode is 307 or 308 || to.AbsolutePath.TrimEnd('/') == request.Path.TrimEnd('/');
        if (!same || redirections == MostRedirections || !(keepsMethod || request.Method == HttpMethod.Get))
        {
            throw new RedfishException(
                FenceFailure.Configuration,
                Recovery.None,
                $"{_options.Bmc} redirects {request.Method} {request.Path} to {(same ? to.AbsolutePath : to.GetLeftPart(UriPartial.Authority))}, which is not followed"
                    + (same ? ". Check the BMC." : ": the credentials are for this address only. Configure the address that serves Redfish."));
        }

        return request with { Path = to.PathAndQuery };
    }

    private async Task<RedfishAnswer> ReadAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        // Some services send gzip although it was not asked for.
        var kept = await BoundedHttpClient.ReadAsync(response.Content, LargestBodyBytes, unpacksGzip: true, cancellation)
            .ConfigureAwait(false) ?? throw new RedfishException(
                FenceFailure.Device, Recovery.None,
                $"{_options.Bmc} sent more than {LargestBodyBytes / 1024} KiB as one answer, which no Redfish resource needs. "
                    + "Check the address, and the BMC.");
        return new RedfishAnswer((int)response.StatusCode, kept.ToArray())
        {
            Location = PathOf(response.Headers.Location?.OriginalString),
            Token = response.Headers.TryGetValues("X-Auth-Token", out var tokens) ? tokens.First() : null,
            RetryAfter = HttpAnswer.RetryAfterOf(response.Headers),
        };
    }

    private RedfishException Failure(HttpRequestException error)
    {
        var refused = (error.InnerException as SocketException)?.SocketErrorCode == SocketError.ConnectionRefused;
        return error.HttpRequestError switch
        {
            HttpRequestError.SecureConnectionError when _complaint is { } complaint => new RedfishException(
                FenceFailure.Configuration, Recovery.None,
                $"{_options.Bmc} is not trusted and was not sent the password: {complaint}. If it is the right BMC, set caFile or fingerprint, or give it a valid certificate."),
            HttpRequestError.SecureConnectionError => CipherSuites.Explain(error, _options),
            HttpRequestError.NameResolutionError => Unreachable("its name cannot be resolved. Configure an IP address, or check the name service."),
            HttpRequestError.ConnectionError when refused => Unreachable("it refuses connections. Check the port, and that Redfish is enabled there."),
            HttpRequestError.ConnectionError => Unreachable(
                $"no connection could be made ({error.GetBaseException().Message}). Check address and network."),
            HttpRequestError.ConfigurationLimitExceeded => new RedfishException(
                FenceFailure.Device, Recovery.None, $"{_options.Bmc} sent more than {LargestHeadKilobytes} KiB of headers. Check the address, and the BMC."),
            HttpRequestError.ResponseEnded or HttpRequestError.Unknown => Broken(),
            _ => new RedfishException(FenceFailure.Device, Recovery.Repeat, $"{_options.Bmc} did not answer with valid HTTP. Check address and port."),
        };
    }

    private string Silence(RedfishRequest request) =>
        _client.IsInHandshake
            ? $"{_options.Bmc} accepted the connection but did not answer the TLS handshake in time. If it is only slow, raise "
                + $"answerSeconds (now {_options.AnswerLimit.TotalSeconds:0}) and the device's timeouts; otherwise check the BMC."
            : $"{_options.Bmc} is silent: it did not answer "
                + $"{(_client.IsConnecting ? "the request for a connection" : $"{request.Method} {request.Path}")} in time. "
                + "Check the network to the BMC, and the BMC.";

    private RedfishException Unreachable(string why) =>
        new(FenceFailure.Unreachable, Recovery.Repeat, $"{_options.Bmc} cannot be reached: {why}") { Reached = _answered };

    private RedfishException Broken() =>
        new(FenceFailure.Device, Recovery.Repeat, $"{_options.Bmc} ended the connection in the middle of an answer. Check the BMC.");
}
