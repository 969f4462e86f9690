namespace Cluster.Fencing.Http;

/// <summary>Sends a request again when it is not answered in time. Only for a request that may arrive twice.</summary>
internal static class RepeatedRequest
{
    /// <summary>
    /// Earlier copies stay open, because closing one could abort the work of a server that is merely slow. The first success
    /// counts, and a failure only when no copy is left: a server may reject a copy while it works on the original. It may also
    /// accept a copy at once, so the others outlast the answer, until the action ends.
    /// </summary>
    /// <param name="send">Sends one copy, and ends with the action.</param>
    /// <param name="timeout">The wait for the first answer. It doubles with each copy.</param>
    /// <param name="cancellation">Ends all copies.</param>
    public static async Task<HttpAnswer> SendAsync(
        Func<CancellationToken, Task<HttpAnswer>> send, TimeSpan timeout, CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task> open = [send(cancellation)];
        var again = Task.Delay(timeout, over.Token);
        try
        {
            while (true)
            {
                if (await Task.WhenAny([.. open, again]).ConfigureAwait(false) is not Task<HttpAnswer> ended)
                {
                    await again.ConfigureAwait(false);
                    open.Add(send(cancellation));
                    again = Task.Delay(timeout *= 2, over.Token);
                    continue;
                }

                open.Remove(ended);
                var answer = ended.IsCompletedSuccessfully || open.Count == 0 ? await ended.ConfigureAwait(false) : null;
                if (answer is not null && (answer.IsSuccess || open.Count == 0))
                {
                    return answer;
                }

                again = Task.WhenAll(again, Task.Delay(answer?.RetryAfter ?? TimeSpan.Zero, over.Token));
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            _ = IgnoreAsync(Task.WhenAll(open));
        }
    }

    private static async Task IgnoreAsync(Task copies) => await copies.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
