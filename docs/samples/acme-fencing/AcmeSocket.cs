using System.Net;
using System.Net.Http.Headers;
using Cluster.Fencing;

namespace Acme.Fencing;

/// <summary>One power socket. An action succeeds only if the new state is read back; an accepted order is not enough.</summary>
public sealed class AcmeSocket : IFenceAgent
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(100);
    private readonly HttpClient _http;
    private readonly string _name;
    private readonly Func<string> _token;

    /// <summary>Creates the agent without contacting the socket.</summary>
    public AcmeSocket(string address, int port, Func<string> token)
    {
        _name = $"{address}:{port}";
        _token = token;
        _http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false })
        {
            BaseAddress = new Uri($"http://{_name}"),
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = 1024,
        };
    }

    /// <inheritdoc />
    public async Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(request);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(request.Deadline);
        try
        {
            if (request.Action is FenceAction.Status or FenceAction.Monitor)
            {
                return FenceResult.Done(await ReadAsync(limit.Token).ConfigureAwait(false), $"{_name} answers.");
            }

            var wanted = request.Action == FenceAction.Off ? PowerState.Off : PowerState.On;
            await SendAsync(HttpMethod.Post, wanted == PowerState.Off ? "/off" : "/on", limit.Token).ConfigureAwait(false);
            while (await ReadAsync(limit.Token).ConfigureAwait(false) != wanted)
            {
                await Task.Delay(s_poll, limit.Token).ConfigureAwait(false);
            }

            return wanted == PowerState.Off
                ? FenceResult.ObservedOff($"{_name} was read back as off.")
                : FenceResult.Done(PowerState.On, $"{_name} was read back as on.");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return FenceResult.Failed(FenceFailure.TimedOut, $"{_name} did not complete the action within {request.Deadline.TotalSeconds:0.###} s. Check the socket.");
        }
        catch (HttpRequestException error) when (error.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
        {
            return FenceResult.Failed(FenceFailure.Authentication, $"{_name} rejected the access token. Check the parameter 'token'.");
        }
        catch (HttpRequestException)
        {
            return FenceResult.Failed(FenceFailure.Unreachable, $"{_name} gave no valid response. Check that it is reachable and is an Acme socket.");
        }
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<PowerState> ReadAsync(CancellationToken cancellation) => await SendAsync(HttpMethod.Get, "/state", cancellation).ConfigureAwait(false) switch
    {
        "on" => PowerState.On,
        "off" => PowerState.Off,
        _ => PowerState.Unknown,
    };

    private async Task<string> SendAsync(HttpMethod method, string path, CancellationToken cancellation)
    {
        using var message = new HttpRequestMessage(method, path);

        // Read before each call, so that a changed token takes effect.
        message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", _token());
        using var answer = await _http.SendAsync(message, cancellation).ConfigureAwait(false);
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false)).Trim();
    }
}
