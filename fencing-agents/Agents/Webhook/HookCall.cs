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

    public TimeSpan Remaining => server.Remaining;

    public string Name => Called(options);

    public static string Called(WebhookOptions options) => $"The web service {options.Url.Authority}";

    /// <summary>Asks something new.</summary>
    public Task<HookAnswer> AskAsync(Uri address, string action) => AskAsync(address, action, NewId());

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
            answers.Add(await AskAsync(options.StatusUrl, "status", NewId(), plugs).ConfigureAwait(false));
        }

        return HookStatus.Of(answers);
    }

    private async Task<HookAnswer> AskAsync(Uri address, string action, string id, IReadOnlyList<string> plugs)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(
            new HookRequest(1, id, options.Device, request.Target, plugs, action, (long)Remaining.TotalMilliseconds), HookJson.Default.HookRequest);
        using var message = new HttpRequestMessage(HttpMethod.Post, address) { Content = new ByteArrayContent(body) };
        message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        message.Headers.CacheControl = new CacheControlHeaderValue { NoStore = true };
        var timestamp = DateTimeOffset.UtcNow.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        message.Headers.Add("Cluster-Timestamp", timestamp);
        message.Headers.Add("Cluster-Signature", $"v1={Sign(timestamp, body)}");
        var answer = await server.SendAsync(message, cancellation).ConfigureAwait(false);
        if (!answer.IsSuccess)
        {
            throw Refused(answer, action);
        }

        return Read(answer, action, id);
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
