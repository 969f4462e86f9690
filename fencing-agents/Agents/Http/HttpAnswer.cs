using System.Net;

namespace Cluster.Fencing.Http;

/// <summary>An answer, read whole.</summary>
/// <param name="Status">Its status code.</param>
/// <param name="Body">Its body as text.</param>
internal sealed record HttpAnswer(HttpStatusCode Status, string Body)
{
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

    // Not the generated one: a body may hold what is nobody else's business.
    public override string ToString() => $"{(int)Status} {Status}";
}
