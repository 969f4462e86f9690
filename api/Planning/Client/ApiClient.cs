using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Http;

/// <summary>Talks to one daemon. Every call ends within its deadline, and every failure is a <see cref="CliException"/>.</summary>
internal sealed class ApiClient : IDisposable
{
    /// <summary>Names the services that a write stops, and the failovers that it ends. It is percent-encoded.</summary>
    public const string WarningHeader = "Cluster-Warning";

    private readonly Endpoint _endpoint;
    private readonly HttpClient _http;

    /// <exception cref="CliException">The token would be sent over plain HTTP to another machine.</exception>
    public ApiClient(Endpoint endpoint, Access access)
    {
        if (access.Token is not null && endpoint is { SocketPath: null, BaseAddress: { IsLoopback: false, Scheme: "http" } })
        {
            throw new CliException(
                ExitCode.Usage, $"{endpoint.Text} is not encrypted, so the token would be exposed on the network. Use https, the daemon's Unix socket, or a tunnel.");
        }

        _endpoint = endpoint;
        _http = new HttpClient(endpoint.Handler(access)) { BaseAddress = endpoint.BaseAddress, Timeout = Timeout.InfiniteTimeSpan };
        Named(_http);
        if (access.Token is { } token && !_http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"Bearer {token}"))
        {
            throw new CliException(ExitCode.Usage, "The access token contains invalid characters. Use it exactly as 'clusterctl token issue --role' printed it.");
        }
    }

    /// <summary>A daemon takes a caller without a name for an older clusterctl, and leaves out the newer settings.</summary>
    public static HttpClient Named(HttpClient http)
    {
        http.DefaultRequestHeaders.UserAgent.ParseAdd($"clusterctl/{typeof(ApiClient).Assembly.GetName().Version?.ToString(3)}");
        return http;
    }

    /// <summary>Names the author of writes whose request has no field for that.</summary>
    public void ActAs(string? who)
    {
        if (who is not null)
        {
            _http.DefaultRequestHeaders.Add("Cluster-Who", Uri.EscapeDataString(who));
        }
    }

    /// <summary>How long one call may take.</summary>
    public TimeSpan Deadline { get; set; } = TimeSpan.FromSeconds(15);

    public Endpoint Endpoint => _endpoint;

    /// <summary>Whether the last answer came from a node that is not part of a majority.</summary>
    public bool WasStale { get; private set; }

    /// <summary>Every change is only tried. One that would be done ends in a <see cref="DryRunException"/>, one that would not in a <see cref="CliException"/> as ever.</summary>
    public bool IsDry { get; init; }

    /// <summary>Takes the text of each <see cref="WarningHeader"/>.</summary>
    public Action<string>? Warned { get; init; }

    /// <summary>Reads a document, and its text as it came.</summary>
    public Task<(T Document, string Text)> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        CallAsync(HttpMethod.Get, path, type, cancellation);

    /// <summary>Reads a document again. If its ETag is unchanged, nothing is transferred and the known one comes back.</summary>
    public async Task<(T Document, string Tag)> PollAsync<T>(
        string path, JsonTypeInfo<T> type, (T Document, string Tag)? known, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        if (known is { Tag.Length: > 0 })
        {
            request.Headers.IfNoneMatch.ParseAdd(known.Value.Tag);
        }

        string tag = "";
        string text = await ExchangeAsync(request, cancellation, answer => tag = $"{answer.Headers.ETag}").ConfigureAwait(false);
        return tag.Length > 0 && tag == known?.Tag ? known.Value : (Read(text, type), tag);
    }

    /// <summary>Reads a whole list, page by page. Its text is one document, as if it had come at once.</summary>
    public async Task<(T Document, string Text)> GetListAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        (T first, string text) = await GetAsync(path, type, cancellation).ConfigureAwait(false);
        if (ListPages.NextOf(text) is not { } next)
        {
            return (first, text);
        }

        var whole = new ListPages(text);
        while (next is not null)
        {
            string page = await GetTextAsync($"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}cursor={Uri.EscapeDataString(next)}", cancellation).ConfigureAwait(false);
            Read(page, type);
            whole.Add(page);
            next = ListPages.NextOf(page);
        }

        text = whole.Text();
        return (Read(text, type), text);
    }

    /// <summary>Reads what is no JSON document.</summary>
    public async Task<string> GetTextAsync(string path, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        return await SendAsync(request, cancellation).ConfigureAwait(false);
    }

    public async Task<(TAnswer Document, string Text)> PostAsync<TBody, TAnswer>(
        string path,
        TBody body,
        JsonTypeInfo<TBody> bodyType,
        JsonTypeInfo<TAnswer> answerType,
        string? idempotencyKey,
        CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Content = new StringContent(JsonSerializer.Serialize(body, bodyType), Encoding.UTF8, "application/json"),
        };
        if (idempotencyKey is not null)
        {
            request.Headers.Add("Idempotency-Key", idempotencyKey.All(each => each is > ' ' and <= '~')
                ? idempotencyKey
                : throw new CliException(ExitCode.Usage, "--idempotency-key takes only visible ASCII characters, such as a UUID."));
        }

        string text = await SendAsync(request, cancellation).ConfigureAwait(false);
        return (Read(text, answerType), text);
    }

    /// <summary>Posts without a body.</summary>
    public Task<(T Document, string Text)> PostAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        CallAsync(HttpMethod.Post, path, type, cancellation);

    /// <summary>Sends a document by any method; with <paramref name="ifMatch"/> only if that version is in force.</summary>
    public async Task<(TAnswer Document, string Text)> SendAsync<TBody, TAnswer>(
        HttpMethod method,
        string path,
        TBody body,
        JsonTypeInfo<TBody> bodyType,
        JsonTypeInfo<TAnswer> answerType,
        CancellationToken cancellation,
        string? ifMatch = null)
    {
        using var request = new HttpRequestMessage(method, path)
        {
            Content = new StringContent(JsonSerializer.Serialize(body, bodyType), Encoding.UTF8, "application/json"),
        };
        if (ifMatch is not null)
        {
            // Whatever was typed: the daemon says what is wrong with it.
            request.Headers.TryAddWithoutValidation("If-Match", $"\"{ifMatch.Trim('"')}\"");
        }

        string text = await SendAsync(request, cancellation).ConfigureAwait(false);
        return (Read(text, answerType), text);
    }

    public Task<(T Document, string Text)> DeleteAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        CallAsync(HttpMethod.Delete, path, type, cancellation);

    /// <summary>Reads what may be long, as it comes. It ends when nothing has come for as long as any other answer may take.</summary>
    public async Task DownloadAsync(string path, Stream target, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Deadline);
        using HttpResponseMessage response = await ReachAsync(
            () => _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token), cancellation).ConfigureAwait(false);
        if (!response.IsSuccessStatusCode)
        {
            throw Problem(response.StatusCode, await ReachAsync(() => response.Content.ReadAsStringAsync(limit.Token), cancellation).ConfigureAwait(false));
        }

        Stream source = await ReachAsync(() => response.Content.ReadAsStreamAsync(limit.Token), cancellation).ConfigureAwait(false);
        byte[] buffer = new byte[64 * 1024];
        while (await ReachAsync(() => ReadSomeAsync(source, buffer, limit.Token), cancellation).ConfigureAwait(false) is > 0 and var read)
        {
            await target.WriteAsync(buffer.AsMemory(0, read), cancellation).ConfigureAwait(false);
            limit.CancelAfter(Deadline);
        }
    }

    private async Task<(T Document, string Text)> CallAsync<T>(
        HttpMethod method, string path, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, path);
        string text = await SendAsync(request, cancellation).ConfigureAwait(false);
        return (Read(text, type), text);
    }

    private async Task<int> ReadSomeAsync(Stream source, byte[] buffer, CancellationToken cancellation)
    {
        try
        {
            return await source.ReadAsync(buffer, cancellation).ConfigureAwait(false);
        }
        catch (IOException error)
        {
            throw new CliException(ExitCode.Unreachable, $"The daemon at {_endpoint.Text} sent an incomplete response: {error.Message.TrimEnd('.')}. Check its log, or use another node.");
        }
    }

    /// <summary>Opens the event stream.</summary>
    /// <param name="after">The position after which it begins; null for all that are retained.</param>
    /// <param name="cancellation">Ends it.</param>
    public async Task<HttpResponseMessage> StreamAsync(string? after, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/events");
        request.Headers.Add("Accept", "text/event-stream");
        if (after is not null and not "now")
        {
            request.Headers.Add("Last-Event-ID", after);
        }
        else if (after is not null)
        {
            request.RequestUri = new Uri("/v1/events?after=now", UriKind.Relative);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Deadline);
        HttpResponseMessage response = await ReachAsync(
            () => _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token), cancellation).ConfigureAwait(false);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            // A daemon that is killed in the middle of a refusal is one that can't be reached, too.
            string text = await ReachAsync(() => response.Content.ReadAsStringAsync(limit.Token), cancellation).ConfigureAwait(false);
            throw Problem(response.StatusCode, text);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<string> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        if (!IsDry || request.Method == HttpMethod.Get)
        {
            return await ExchangeAsync(request, cancellation).ConfigureAwait(false);
        }

        await SeeThatItTriesAsync(cancellation).ConfigureAwait(false);
        string path = request.RequestUri!.OriginalString;
        request.RequestUri = new Uri($"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}dryRun=true", UriKind.Relative);
        throw new DryRunException(await ExchangeAsync(request, cancellation).ConfigureAwait(false));
    }

    /// <summary>A daemon of before dry runs overlooks the parameter, and would do what is only to be tried. Its reads do not say how fresh they are either.</summary>
    private async Task SeeThatItTriesAsync(CancellationToken cancellation)
    {
        using var question = new HttpRequestMessage(HttpMethod.Get, "/v1/quorum");
        bool knows = false;
        await ExchangeAsync(question, cancellation, response => knows = response.Headers.Contains("Cluster-Applied-Index")).ConfigureAwait(false);
        if (!knows)
        {
            throw new CliException(
                ExitCode.Refused, $"The daemon at {_endpoint.Text} is too old for dry runs and would make the change. The request was not sent. Choose another node with --endpoint.");
        }
    }

    private async Task<string> ExchangeAsync(HttpRequestMessage request, CancellationToken cancellation, Action<HttpResponseMessage>? look = null)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Deadline);
        return await ReachAsync(
            async () =>
            {
                using HttpResponseMessage response = await _http.SendAsync(request, limit.Token).ConfigureAwait(false);
                look?.Invoke(response);
                if (response.Headers.TryGetValues(WarningHeader, out IEnumerable<string>? warnings))
                {
                    Warned?.Invoke(Uri.UnescapeDataString(warnings.First()));
                }

                WasStale = response.Headers.TryGetValues("Cluster-Stale", out var stale) && stale.Contains("true");
                string text = await response.Content.ReadAsStringAsync(limit.Token).ConfigureAwait(false);
                bool isKnown = response.StatusCode == HttpStatusCode.NotModified && request.Headers.IfNoneMatch.Count > 0;
                return response.IsSuccessStatusCode || isKnown ? text : throw Problem(response.StatusCode, text);
            },
            cancellation).ConfigureAwait(false);
    }

    private async Task<T> ReachAsync<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            string late = error.InnerException is TimeoutException
                ? $"accept a connection within {Endpoint.ConnectTimeout.TotalSeconds:0} s"
                : $"answer within {Deadline.TotalSeconds:0} s";
            throw new CliException(ExitCode.Unreachable, $"The daemon at {_endpoint.Text} did not {late}. Check its log and the machine.");
        }
        catch (HttpRequestException error)
        {
            throw Unreachable.Because(_endpoint, error);
        }
    }

    private T Read<T>(string text, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(text, AnswerJson.Of(type)) ?? throw NotADaemon();
        }
        catch (JsonException)
        {
            throw NotADaemon();
        }
    }

    private CliException Problem(HttpStatusCode status, string text)
    {
        try
        {
            if (JsonSerializer.Deserialize(text, ApiJson.Default.ProblemDocument) is { } problem)
            {
                return new CliException(ExitCode.Refused, $"{problem.Title}: {problem.Detail}")
                {
                    Document = text,
                    ProblemType = problem.Type,
                };
            }
        }
        catch (JsonException)
        {
            // Not from a daemon of ours.
        }

        return new CliException(
            ExitCode.Unreachable, $"The server at {_endpoint.Text} (status {(int)status}) is not clusterd. Check --endpoint.");
    }

    private CliException NotADaemon() =>
        new(ExitCode.Unreachable, $"The server at {_endpoint.Text} is not a compatible clusterd. Check --endpoint.");
}
