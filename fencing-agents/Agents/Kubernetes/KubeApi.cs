using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Fencing.Http;

namespace Cluster.Fencing.Kubernetes;

/// <summary>The few verbs of the API that an action needs, with the service account's token.</summary>
/// <remarks>Every call throws <see cref="HttpFailure"/> when it gets no usable answer.</remarks>
public sealed class KubeApi
{
    // etcd stores an object of up to 1.5 MB, and JSON can take six bytes for one.
    internal const int LongestAnswer = 10 * 1024 * 1024;

    private const int Page = 200;
    private const int MostPages = 10_000;
    private const int MaxRetries = 4;
    private const int LongestMessage = 300;

    // The server queues a request for up to 15 s, and gives a write 34 s with all its admission webhooks.
    private static readonly TimeSpan s_readLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_writeLimit = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan s_maxGap = TimeSpan.FromSeconds(10);

    private readonly TrustedServer _server;
    private readonly string _token;
    private readonly CancellationToken _cancellation;
    private Deadline _deadline;

    internal KubeApi(TrustedServer server, string token, TimeSpan deadline, CancellationToken cancellation) =>
        (_server, _token, _deadline, _cancellation) = (server, token, new Deadline(deadline), cancellation);

    /// <summary>What is left of the time for all calls together.</summary>
    public TimeSpan Remaining => _deadline.Remaining;

    /// <summary>The server's clock at the last <see cref="GetAsync"/>, or else this machine's.</summary>
    internal DateTimeOffset ServerTime { get; private set; } = DateTimeOffset.UtcNow;

    private bool IsPatient { get; init; }

    /// <summary>
    /// A series in which each call gets as long as a working server may take, and is repeated if it is throttled. Its deadline
    /// bounds only the time between two calls, so that a pause of this process ends it.
    /// </summary>
    public KubeApi WithLimitPerCall() => new(_server, _token, s_maxGap, _cancellation) { IsPatient = true };

    /// <summary>An object; null when there is none.</summary>
    public async Task<JsonObject?> GetAsync(string path)
    {
        var answer = await SendAsync(HttpMethod.Get, path, null, null).ConfigureAwait(false);
        ServerTime = answer.Date ?? ServerTime;
        return answer.Status == HttpStatusCode.NotFound ? null : Parse(Require(answer, "read", path), path);
    }

    /// <summary>All objects of a list, however many pages it has.</summary>
    public Task<List<JsonObject>> ListAsync(string path) => ListAsync(path, item => item);

    /// <summary>The same, of which only what <paramref name="keep"/> returns stays in memory.</summary>
    internal async Task<List<JsonObject>> ListAsync(string path, Func<JsonObject, JsonObject?> keep)
    {
        var items = new List<JsonObject>();
        var next = "";
        var size = Page;
        for (var page = 0; page < MostPages; page++)
        {
            var asked = $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}limit={size}"
                + (next.Length > 0 ? $"&continue={Uri.EscapeDataString(next)}" : "");
            string body;
            try
            {
                body = Require(await SendAsync(HttpMethod.Get, asked, null, null).ConfigureAwait(false), "list", path);
            }
            catch (HttpFailure error) when (error.IsTooLong && size > 1)
            {
                size = Math.Max(1, size / 8);
                continue;
            }

            size = body.Length < LongestAnswer / 4 ? Math.Min(Page, size * 2) : size;
            var list = Parse(body, path);

            // A list that cannot be read is no empty list.
            if (list["items"] is not JsonArray array)
            {
                throw NotUnderstood(path);
            }

            items.AddRange(array.Select(item => keep(item as JsonObject ?? throw NotUnderstood(path))).OfType<JsonObject>());
            next = Text(list, "metadata", "continue");
            if (next.Length == 0)
            {
                return items;
            }
        }

        throw new HttpFailure(
            FenceFailure.Device, mayPass: false, $"The API server's list of {path} has over {MostPages} pages. Check its log.");
    }

    /// <summary>Waits until a list has an object that the field selector matches; false if the server ends the watch.</summary>
    public async Task<bool> WatchForAsync(string path, string fields) =>
        Text(await WatchAsync(path, fields, version: "").ConfigureAwait(false), "type") == "ADDED";

    /// <summary>
    /// The first event after a resource version; null if the server ends the watch. Without a version, a watch begins with the
    /// objects that match already.
    /// </summary>
    public async Task<JsonObject?> WatchAsync(string path, string fields, string version)
    {
        var seconds = Math.Max(1, (int)(Remaining.TotalSeconds * 0.9));
        var asked = $"{path}?watch=true&timeoutSeconds={seconds}&fieldSelector={Uri.EscapeDataString(fields)}"
            + (version.Length > 0 ? $"&resourceVersion={Uri.EscapeDataString(version)}" : "");
        var answer = await SendAsync(HttpMethod.Get, asked, null, null, isWatch: true).ConfigureAwait(false);
        return Require(answer, "watch", path) is { Length: > 0 } first ? Parse(first, path) : null;
    }

    /// <summary>Changes an object by a JSON merge patch; false when somebody else changed it since it was read.</summary>
    public async Task<bool> MergeAsync(string path, JsonObject patch)
    {
        var answer = await SendAsync(HttpMethod.Patch, path, patch, "application/merge-patch+json").ConfigureAwait(false);
        if (answer.Status == HttpStatusCode.Conflict)
        {
            return false;
        }

        Require(answer, "change", path);
        return true;
    }

    /// <summary>Changes an object's status; false when it is gone, or does not match <paramref name="expected"/>.</summary>
    internal async Task<bool> MergeStatusAsync(string path, JsonObject expected, JsonObject status)
    {
        var patch = new JsonObject { ["metadata"] = expected, ["status"] = status };
        path += "/status";
        var answer = await SendAsync(HttpMethod.Patch, path, patch, "application/merge-patch+json").ConfigureAwait(false);
        if (answer.Status is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            return false;
        }

        Require(answer, "change", path);
        return true;
    }

    /// <summary>Deletes one very object at once; it is no failure when it is gone or has made room for another one.</summary>
    public async Task DeleteAsync(string path, string uid)
    {
        var options = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "DeleteOptions",
            ["gracePeriodSeconds"] = 0,
            ["preconditions"] = new JsonObject { ["uid"] = uid },
        };
        var answer = await SendAsync(HttpMethod.Delete, path, options, "application/json").ConfigureAwait(false);
        if (answer.Status is not (HttpStatusCode.NotFound or HttpStatusCode.Conflict))
        {
            Require(answer, "delete", path);
        }
    }

    /// <summary>Makes an object and returns what the server made of it.</summary>
    public async Task<JsonObject> CreateAsync(string path, JsonObject body) =>
        Parse(Require(await SendAsync(HttpMethod.Post, path, body, "application/json").ConfigureAwait(false), "create", path), path);

    /// <summary>The same; null when an object of that name exists.</summary>
    public Task<JsonObject?> TryCreateAsync(string path, JsonObject body) => WriteAsync(HttpMethod.Post, "create", path, body);

    /// <summary>Replaces an object; null when another client changed it since it was read.</summary>
    public Task<JsonObject?> ReplaceAsync(string path, JsonObject body) => WriteAsync(HttpMethod.Put, "replace", path, body);

    /// <summary>Waits, at most until the deadline.</summary>
    public Task PauseAsync(TimeSpan wanted) => Task.Delay(wanted < Remaining ? wanted : Remaining, _cancellation);

    /// <summary>A text somewhere in an object; empty when it is not there.</summary>
    public static string Text(JsonNode? node, params string[] way)
    {
        foreach (var name in way)
        {
            node = (node as JsonObject)?[name];
        }

        return node is JsonValue value && value.TryGetValue(out string? text) ? text : "";
    }

    /// <summary>A time, as the API server stores it.</summary>
    internal static string Timestamp(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private async Task<JsonObject?> WriteAsync(HttpMethod method, string verb, string path, JsonObject body)
    {
        var answer = await SendAsync(method, path, body, "application/json").ConfigureAwait(false);
        return answer.Status == HttpStatusCode.Conflict ? null : Parse(Require(answer, verb, path), path);
    }

    private async Task<HttpAnswer> SendAsync(HttpMethod method, string path, JsonObject? body, string? type, bool isWatch = false)
    {
        for (var retries = 0; IsPatient && !_deadline.Passed; retries++)
        {
            HttpAnswer answer;
            try
            {
                var limit = method == HttpMethod.Get ? s_readLimit : s_writeLimit;
                answer = await SendOnceAsync(method, path, body, type, isWatch, limit).ConfigureAwait(false);
            }
            finally
            {
                _deadline = new Deadline(s_maxGap);
            }

            if (answer.Status != HttpStatusCode.TooManyRequests || retries == MaxRetries)
            {
                return answer;
            }

            await PauseAsync(TimeSpan.FromSeconds(Math.Min(answer.RetryAfter?.TotalSeconds ?? 1, 8))).ConfigureAwait(false);
        }

        return await SendOnceAsync(method, path, body, type, isWatch, Remaining).ConfigureAwait(false);
    }

    private async Task<HttpAnswer> SendOnceAsync(
        HttpMethod method, string path, JsonObject? body, string? type, bool isWatch, TimeSpan limit)
    {
        // With HTTP/2, parallel requests need no further TLS handshake. A server without it gets HTTP/1.1.
        using var request = new HttpRequestMessage(method, path) { Version = HttpVersion.Version20 };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", _token);
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        if (body is not null)
        {
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body.ToJsonString()));
            request.Content.Headers.ContentType = new MediaTypeHeaderValue(type!);
        }

        return await _server.SendAsync(request, limit, firstLineOnly: isWatch, _cancellation).ConfigureAwait(false);
    }

    private string Require(HttpAnswer answer, string verb, string path)
    {
        if (answer.IsSuccess)
        {
            return answer.Body;
        }

        var (failure, mayPass, advice) = answer.Status switch
        {
            HttpStatusCode.Unauthorized => (FenceFailure.Authentication, false, "Check the service account's token."),
            _ when answer.Body.Contains("webhook \\\"", StringComparison.Ordinal) =>
                (FenceFailure.Device, (int)answer.Status >= 500, "Repair that webhook, or exempt this account from it."),
            HttpStatusCode.GatewayTimeout => (FenceFailure.Device, true, "Check its admission webhooks and its log."),
            HttpStatusCode.Forbidden => (FenceFailure.Privilege, false, "Give the service account the rights that the documentation lists."),
            HttpStatusCode.TooManyRequests => (FenceFailure.Device, true, "Check its load."),
            _ => (FenceFailure.Device, (int)answer.Status >= 500, "Check its log."),
        };
        throw new HttpFailure(
            failure, mayPass, $"The API server refused to {verb} {path.Split('?')[0]}: {answer.StatusText}{Reason(answer.Body)}. {advice}");
    }

    private string Reason(string body)
    {
        try
        {
            var message = Text(JsonNode.Parse(body), "message").Replace(_token, "***", StringComparison.Ordinal);
            var line = string.Join(' ', message.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
            return line.Length == 0 ? "" : $": {(line.Length <= LongestMessage ? line : line[..LongestMessage])}";
        }
        catch (JsonException)
        {
            return "";
        }
    }

    private static JsonObject Parse(string body, string path)
    {
        try
        {
            return JsonNode.Parse(body) as JsonObject ?? throw NotUnderstood(path);
        }
        catch (JsonException)
        {
            throw NotUnderstood(path);
        }
    }

    private static HttpFailure NotUnderstood(string path) => new(
        FenceFailure.Device, mayPass: false, $"The answer to {path.Split('?')[0]} is not that of an API server. Check 'server'.");
}
