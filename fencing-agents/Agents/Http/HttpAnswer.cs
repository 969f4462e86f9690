using System.Net;
using System.Net.Http.Headers;

namespace Cluster.Fencing.Http;

/// <summary>An answer, read whole.</summary>
/// <param name="Status">Its status code.</param>
/// <param name="Body">Its body as text.</param>
internal sealed record HttpAnswer(HttpStatusCode Status, string Body)
{
    private static readonly TimeSpan s_maxRetryAfter = TimeSpan.FromMinutes(10);

    /// <summary>How long the server asks to be left alone; null if it does not.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The time by the server's clock; null if it sent none.</summary>
    public DateTimeOffset? Date { get; init; }

    public bool IsSuccess => (int)Status is >= 200 and < 300;

    /// <summary>The status with its standard reason phrase, e.g. <c>503 (Service Unavailable)</c>; never the server's own.</summary>
    public string StatusText
    {
        get
        {
            using var standard = new HttpResponseMessage(Status);
            return standard.ReasonPhrase is { } phrase ? $"{(int)Status} ({phrase})" : $"{(int)Status}";
        }
    }

    /// <summary>The wait that <c>Retry-After</c> asks for. A date is read by the server's clock if it sent that.</summary>
    public static TimeSpan? RetryAfterOf(HttpResponseHeaders headers)
    {
        var wait = headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - (headers.Date ?? DateTimeOffset.UtcNow));
        return wait is { } some ? TimeSpan.FromTicks(Math.Clamp(some.Ticks, 0, s_maxRetryAfter.Ticks)) : null;
    }

    // Not the generated one: a body may hold what is nobody else's business.
    public override string ToString() => $"{(int)Status} {Status}";
}
