namespace Cluster.Api.Server.Telemetry;

/// <summary>
/// Says in the log when the collector does not take what it is sent, and when it does again: the exporter itself is silent, and what it can't deliver is lost.
/// </summary>
/// <param name="endpoint">The collector.</param>
/// <param name="signal">What it is sent: <c>traces</c> or <c>logs</c>. It may take one and not the other.</param>
internal sealed partial class ExportWatch(Uri endpoint, string signal)
{
    private readonly Lock _gate = new();
    private string? _trouble;

    public string Signal => signal;

    /// <summary>Why the last delivery has failed; null if it has not.</summary>
    public string? Trouble => Volatile.Read(ref _trouble) is { } why ? $"the collector does not accept {signal}: {why}" : null;

    /// <summary>Where it is said; known only after the log was set up, which sends there too.</summary>
    public ILogger? Log { get; set; }

    /// <summary>A client whose answers are watched. The caller disposes it.</summary>
    public HttpClient NewClient() => new(new Handler(this) { InnerHandler = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectTimeout = TimeSpan.FromSeconds(5) } })
    {
        Timeout = TimeSpan.FromSeconds(10),
    };

    private void Note(string? trouble)
    {
        lock (_gate)
        {
            if (trouble == _trouble || Log is not { } log)
            {
                return;
            }

            _trouble = trouble;
            if (trouble is null)
            {
                LogGood(log, endpoint, signal);
            }
            else
            {
                LogTrouble(log, endpoint, signal, trouble);
            }
        }
    }

    /// <summary>The exporter sends without await, on a thread of its own.</summary>
    private sealed class Handler(ExportWatch watch) : DelegatingHandler
    {
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return Noted(base.Send(request, cancellationToken));
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                watch.Note(Word(error));
                throw;
            }
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return Noted(await base.SendAsync(request, cancellationToken).ConfigureAwait(false));
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                watch.Note(Word(error));
                throw;
            }
        }

        private HttpResponseMessage Noted(HttpResponseMessage response)
        {
            watch.Note(response.IsSuccessStatusCode ? null : $"it responds with status {(int)response.StatusCode}");
            return response;
        }

        private static string Word(Exception error) => error is HttpRequestException request ? request.Message : "the request timed out";
    }

    [LoggerMessage(5951, LogLevel.Warning, "The collector at {Endpoint} does not accept {Signal}: {Why}. Undelivered data is dropped; the cluster is not affected")]
    private static partial void LogTrouble(ILogger log, Uri endpoint, string signal, string why);

    [LoggerMessage(5952, LogLevel.Information, "The collector at {Endpoint} accepts {Signal} again")]
    private static partial void LogGood(ILogger log, Uri endpoint, string signal);
}
