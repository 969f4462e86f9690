using System.Net;

namespace Cluster.Tests.Support;

/// <summary>
/// Asks a daemon on a busy machine. It answers with 503 <c>not-live</c> when its main loop takes two seconds for a read, as that
/// of a development build does while it compiles its code beside many other processes.
/// </summary>
public static class LiveAnswer
{
    /// <summary>Repeats a request after that answer, and returns the first other one.</summary>
    /// <param name="send">Sends a new request, which must be one that may take effect twice.</param>
    /// <exception cref="WaitTimeoutException">The loop is stuck.</exception>
    public static Task<HttpResponseMessage> SendAsync(Func<Task<HttpResponseMessage>> send) => Eventually.Gives(
        async () =>
        {
            HttpResponseMessage answer = await send().ConfigureAwait(false);
            if (answer.StatusCode != HttpStatusCode.ServiceUnavailable
                || !IsOfSlowLoop(await answer.Content.ReadAsStringAsync().ConfigureAwait(false)))
            {
                return answer;
            }

            answer.Dispose();
            return null;
        },
        "the daemon's main loop to respond");

    // A daemon that is stopping answers with the same type.
    private static bool IsOfSlowLoop(string problem) => problem.Contains("urn:cluster:problem:not-live", StringComparison.Ordinal)
        && !problem.Contains("is stopping", StringComparison.Ordinal);
}
