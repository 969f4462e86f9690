using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cluster.Fencing.Http;

namespace Cluster.Fencing.Webhook;

/// <summary>
/// The requests of one action. Each is signed: <c>Cluster-Signature: v1=</c> HMAC-SHA256 in hexadecimal over the text of
/// <c>Cluster-Timestamp</c> (seconds since 1970), a dot and the body's bytes. An answer counts only when it repeats the request's id
/// and target, so that none out of a cache or for another target does.
/// </summary>
internal sealed class HookCall(WebhookOptions options, byte[] secret, TrustedServer server, FenceRequest request, CancellationToken cancellation)
{
    private const int LongestDetail = 300;

    // By default a third of the deadline, so that a repeat has time too.
    private readonly TimeSpan _timeout =
        options.RequestTimeout ?? TimeSpan.FromSeconds(Math.Clamp(request.Deadline.TotalSeconds / 3, 1, 5));

    // By address, the last refusal that came with a Retry-After.
    private readonly Dictionary<Uri, (Deadline Until, HttpFailure Refusal)> _waits = [];

    public TimeSpan Remaining => server.Remaining;

    public string Name => Called(options);

    public static string Called(WebhookOptions options) => $"The web service {options.Url.Authority}";

    /// <summary>Asks whether the service works.</summary>
    public Task<HookAnswer> MonitorAsync() => QueryAsync("monitor", request.Plugs);

    public static string NewId() => Guid.NewGuid().ToString();

    /// <summary>Asks; the same <paramref name="id"/> makes it a repeat.</summary>
    /// <exception cref="HttpFailure">There is no answer that can be used.</exception>
    public Task<HookAnswer> AskAsync(Uri address, string action, string id) => AskAsync(address, action, id, request.Plugs);

    /// <summary>Asks for the target's power, once for each plug: one answer for all would hide a plug that is off.</summary>
    /// <exception cref="HttpFailure">There is no answer that can be used.</exception>
    public async Task<HookStatus> StatusAsync()
    {
        List<HookAnswer> answers = [];
        foreach (var plugs in request.Plugs.Chunk(1).DefaultIfEmpty([]))
        {
            answers.Add(await QueryAsync("status", plugs).ConfigureAwait(false));
        }

        return HookStatus.Of(answers);
    }

    // A question changes nothing, so it is asked again whenever the service names a time for that.
    private async Task<HookAnswer> QueryAsync(string action, IReadOnlyList<string> plugs)
    {
        while (true)
        {
            try
            {
                return await AskAsync(options.StatusUrl, action, NewId(), plugs).ConfigureAwait(false);
            }
            catch (HttpFailure error) when (_waits.GetValueOrDefault(options.StatusUrl).Refusal == error)
            {
                // The next request waits, or fails if the time is too short.
            }
        }
    }

    private async Task<HookAnswer> AskAsync(Uri address, string action, string id, IReadOnlyList<string> plugs)
    {
        await WaitAsAskedAsync(address).ConfigureAwait(false);

        // An unanswered "on" is not repeated: one copy could succeed, and the other undo a later "off" (S3).
        var answer = action == "on"
            ? await SendAsync(address, action, id, plugs, cancellation).ConfigureAwait(false)
            : await RepeatedRequest.SendAsync(token => SendAsync(address, action, id, plugs, token), _timeout, cancellation)
                .ConfigureAwait(false);
        if (answer.IsSuccess)
        {
            return Read(answer, action, id);
        }

        var refusal = Refused(answer, action);
        if (refusal.MayPass && answer.RetryAfter is { } wait)
        {
            _waits[address] = (new Deadline(wait > options.Poll ? wait : options.Poll), refusal);
        }

        throw refusal;
    }

    // A wait past the deadline fails at once, so that the next fencing level need not wait for it.
    private async Task WaitAsAskedAsync(Uri address)
    {
        while (_waits.TryGetValue(address, out var asked) && asked.Until.Remaining is { Ticks: > 0 } wait)
        {
            if (wait >= Remaining)
            {
                throw new HttpFailure(
                    asked.Refusal.Failure, mayPass: false, $"{asked.Refusal.Message} Its Retry-After ends after the deadline.");
            }

            await Task.Delay(wait + TimeSpan.FromMilliseconds(1), cancellation).ConfigureAwait(false);
        }
    }

    private async Task<HttpAnswer> SendAsync(
        Uri address, string action, string id, IReadOnlyList<string> plugs, CancellationToken token)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(
            new HookRequest(1, id, options.Device, request.Target, plugs, action, (long)Remaining.TotalMilliseconds), HookJson.Default.HookRequest);
        using var message = new HttpRequestMessage(HttpMethod.Post, address) { Content = new ByteArrayContent(body) };
        message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        message.Headers.CacheControl = new CacheControlHeaderValue { NoStore = true };
        var timestamp = DateTimeOffset.UtcNow.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        message.Headers.Add("Cluster-Timestamp", timestamp);
        message.Headers.Add("Cluster-Signature", $"v1={Sign(timestamp, body)}");
        return await server.SendAsync(message, token).ConfigureAwait(false);
    }

    public Task PauseAsync(TimeSpan wanted) => Task.Delay(wanted < Remaining ? wanted : Remaining, cancellation);

    private string Sign(string timestamp, byte[] body)
    {
        byte[] signed = [.. Encoding.ASCII.GetBytes(timestamp), (byte)'.', .. body];
        return Convert.ToHexStringLower(HMACSHA256.HashData(secret, signed));
    }

    private HookAnswer Read(HttpAnswer answer, string action, string id)
    {
        HookAnswer? read = null;
        try
        {
            read = JsonSerializer.Deserialize(answer.Body, HookJson.Default.HookAnswer);
        }
        catch (JsonException)
        {
            // Told below, like any other answer that is none.
        }

        if (read is null || read.Id != id)
        {
            throw new HttpFailure(
                FenceFailure.Device, mayPass: false, $"{Name} answered '{action}' without repeating the request's id, so the answer may be an old one. Correct the service.");
        }

        return read.Target == request.Target ? Shortened(read) : throw new HttpFailure(
            FenceFailure.WrongTarget, mayPass: false, $"{Name} answered '{action}' for another target than {request.Target}. Correct the service.");
    }

    private HttpFailure Refused(HttpAnswer answer, string action)
    {
        var (failure, mayPass, advice) = answer.Status switch
        {
            HttpStatusCode.Unauthorized => (FenceFailure.Authentication, false, "Check that it knows the secret in 'secret', and check both clocks."),
            HttpStatusCode.Forbidden => (FenceFailure.Privilege, false, "Allow it there."),
            HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed => (FenceFailure.Configuration, false, "Check 'url' and 'statusUrl'."),
            HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout => (FenceFailure.Device, true, "Check its limits."),
            _ => (FenceFailure.Device, (int)answer.Status >= 500, "Check its log."),
        };
        return new HttpFailure(failure, mayPass, $"{Name} answered '{action}' for {request.Target} with {answer.StatusText}. {advice}");
    }

    // What a stranger says is shown on one line, without what steers terminals, and never with our own secret in it.
    private HookAnswer Shortened(HookAnswer answer)
    {
        var text = (answer.Detail ?? "").Replace(Encoding.UTF8.GetString(secret), "***", StringComparison.Ordinal);
        var line = string.Join(' ', string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter)).Split(' ', StringSplitOptions.RemoveEmptyEntries));
        return answer with { Detail = line.Length <= LongestDetail ? line : string.Concat(line.AsSpan(0, LongestDetail), " [...]") };
    }
}
