using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace Cluster.Fencing.Http;

/// <summary>
/// Requests to one server during one action: no redirects are followed, no proxy and no cookies are used, answers are bounded, and
/// everything ends at the action's deadline. Failures say whether the same request may succeed a moment later.
/// </summary>
internal sealed class TrustedServer : IDisposable
{
    private const int LongestHeadersKb = 32;

    private readonly BoundedHttpClient _client;
    private readonly string _name;
    private readonly int _longestBody;
    private readonly Deadline _deadline;
    private string? _refused;

    /// <param name="address">Where requests go; paths are taken relative to it.</param>
    /// <param name="name">What the server is called in messages.</param>
    /// <param name="trust">Whom to believe.</param>
    /// <param name="longestBody">Bytes of the longest body that is read.</param>
    /// <param name="deadline">How long all requests together may take.</param>
    /// <exception cref="HttpFailure">The authority's file cannot be read.</exception>
    public TrustedServer(Uri address, string name, ServerTrust trust, int longestBody, TimeSpan deadline)
    {
        _name = name;
        _longestBody = longestBody;
        _deadline = new Deadline(deadline);
        var handler = new SocketsHttpHandler
        {
            MaxResponseHeadersLength = LongestHeadersKb,
            SslOptions = Handshake(address, trust),

            // A request that times out does not close an HTTP/2 connection, so only a ping finds that its server has died.
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            KeepAlivePingDelay = TimeSpan.FromSeconds(2),
            KeepAlivePingTimeout = BoundedHttpClient.ConnectLimit,
        };
        _client = new BoundedHttpClient(handler, address);
    }

    /// <summary>What is left of the deadline, never less than zero.</summary>
    public TimeSpan Remaining => _deadline.Remaining;

    /// <summary>Sends a request and reads the whole answer, whatever its status; redirects are failures.</summary>
    /// <exception cref="HttpFailure">There is no answer that can be used.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    public Task<HttpAnswer> SendAsync(HttpRequestMessage request, CancellationToken cancellation) =>
        SendAsync(request, Remaining, firstLineOnly: false, cancellation);

    /// <summary>The same within the caller's own time limit, for a connection that outlasts one action.</summary>
    public async Task<HttpAnswer> SendAsync(
        HttpRequestMessage request, TimeSpan remaining, bool firstLineOnly, CancellationToken cancellation)
    {
        if (remaining <= TimeSpan.Zero)
        {
            throw OutOfTime();
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(remaining);
        try
        {
            using var response = await _client.SendAsync(request, limit.Token).ConfigureAwait(false);
            if ((int)response.StatusCode is >= 300 and < 400)
            {
                throw new HttpFailure(
                    FenceFailure.Configuration, mayPass: false, $"{_name} answered with a redirect ({(int)response.StatusCode}), which is never followed. Write the final address.");
            }

            var body = await ReadAsync(response, firstLineOnly, limit.Token).ConfigureAwait(false);
            return new HttpAnswer(response.StatusCode, body)
            {
                RetryAfter = HttpAnswer.RetryAfterOf(response.Headers),
                Date = response.Headers.Date,
            };
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw OutOfTime();
        }
        catch (HttpRequestException error)
        {
            throw Told(error);
        }
        catch (IOException error)
        {
            throw new HttpFailure(FenceFailure.Unreachable, mayPass: true, $"The connection to {_name} broke: {error.Message} Check its log and the network.");
        }
    }

    /// <inheritdoc />
    public void Dispose() => _client.Dispose();

    private SslClientAuthenticationOptions Handshake(Uri address, ServerTrust trust)
    {
        try
        {
            return trust.Handshake(address.IdnHost, reason => _refused = reason);
        }
        catch (FenceConfigurationException error)
        {
            throw new HttpFailure(FenceFailure.Configuration, mayPass: false, error.Message);
        }
    }

    private async Task<string> ReadAsync(HttpResponseMessage response, bool firstLineOnly, CancellationToken cancellation)
    {
        var body = await BoundedHttpClient
            .ReadAsync(response.Content, _longestBody, unpacksGzip: false, firstLineOnly, cancellation)
            .ConfigureAwait(false) ?? throw new HttpFailure(
                FenceFailure.Device, mayPass: false,
                $"{_name} sent an answer of more than {_longestBody / 1024} KB, which was not read. Check the address.")
            {
                IsTooLong = true,
            };
        return Encoding.UTF8.GetString(body.AsSpan());
    }

    private HttpFailure Told(HttpRequestException error) => error switch
    {
        { InnerException: AuthenticationException } => new HttpFailure(
            FenceFailure.Configuration, mayPass: false, _refused is null
                ? $"{_name} failed the TLS handshake. Check the address. Nothing was sent to it."
                : $"{_name} is not trusted and was sent nothing: {_refused}. If it is the right server, set 'caFile' or 'fingerprint', or give it a valid certificate."),
        { InnerException: SocketException socket } => new HttpFailure(
            FenceFailure.Unreachable, mayPass: true, $"{_name} cannot be reached: {socket.Message}. Check address, port and network."),
        _ => new HttpFailure(FenceFailure.Unreachable, mayPass: true, $"{_name} gave no answer: {error.Message} Check its log and the network."),
    };

    private HttpFailure OutOfTime() => new(
        FenceFailure.TimedOut, mayPass: false,
        $"{_name} did not {(_client.IsInHandshake ? "finish the TLS handshake" : "answer")} before the deadline. Check its load and the network.");
}
