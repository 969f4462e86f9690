using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Cluster.Tests.Support;

/// <summary>Asks daemons that are killed, stopped and started meanwhile, as a test does that harms them.</summary>
public static class WholeAnswer
{
    /// <summary>
    /// Reads a document. A daemon that is off or only starting and one that is killed in the middle of its answer are the same here: nothing of an answer is
    /// looked at before all of it is there. What is whole and can't be read is thrown, as no kill explains it.
    /// </summary>
    /// <returns>Null when no whole answer came within the client's time limit, or the daemon refused.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    /// <exception cref="JsonException">The answer is no such document.</exception>
    public static async Task<T?> TryGetAsync<T>(HttpClient http, Uri address, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class
    {
        byte[] body;
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Get, address);
            request.Headers.Accept.ParseAdd("application/json");
            using HttpResponseMessage answer = await http.SendAsync(request, HttpCompletionOption.ResponseContentRead, cancellation).ConfigureAwait(false);
            if (!answer.IsSuccessStatusCode)
            {
                return null;
            }

            body = await answer.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HttpRequestException || (failure is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return null;
        }

        return JsonSerializer.Deserialize(body, type);
    }
}
