using System.Globalization;
using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Http;

/// <summary>
/// Says with each read how fresh it is, and has those that ask for it wait until this node knows everything that was acknowledged to anybody before.
/// </summary>
internal sealed class ReadConsistency(RequestDelegate next, ICluster cluster, ApiLimits limits)
{
    public const string Parameter = "consistency";

    /// <summary>The log index up to which everything is in the answer.</summary>
    public const string AppliedHeader = "Cluster-Applied-Index";

    /// <summary>How many milliseconds ago the node last knew that its leader led a majority; absent when it has not since it started.</summary>
    public const string ContactHeader = "Cluster-Leader-Contact-Ms";

    /// <summary>There, and <c>true</c>, when the node belongs to no majority: others may know better.</summary>
    public const string StaleHeader = "Cluster-Stale";

    public async Task InvokeAsync(HttpContext context)
    {
        if (!IsRead(context))
        {
            await next(context).ConfigureAwait(false);
            return;
        }

        // Taken before the answer is made, which is at least as fresh. A refusal has them too.
        Freshness freshness = cluster.Freshness;
        context.Response.OnStarting(() =>
        {
            Tell(freshness, context.Response.Headers);
            return Task.CompletedTask;
        });
        string wanted = context.Request.Query[Parameter].ToString();
        if (wanted == "linearizable")
        {
            await CatchUpAsync(context).ConfigureAwait(false);
            freshness = cluster.Freshness;
        }
        else if (wanted is not ("" or "local"))
        {
            throw Problems.InvalidParameter($"{Parameter}={Problems.Shown(wanted)} is invalid; use local or linearizable.");
        }

        await next(context).ConfigureAwait(false);
    }

    private static bool IsRead(HttpContext context) =>
        context.GetEndpoint() is not null && !DryRun.IsWrite(context.Request.Method) && context.Request.Path.StartsWithSegments("/v1", StringComparison.Ordinal);

    private static void Tell(Freshness freshness, IHeaderDictionary headers)
    {
        headers[AppliedHeader] = freshness.AppliedIndex.ToString(CultureInfo.InvariantCulture);
        if (freshness.SinceLeader is { } since)
        {
            headers[ContactHeader] = Math.Max(0, (long)since.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        }

        if (!freshness.IsQuorate)
        {
            headers[StaleHeader] = "true";
        }
    }

    private async Task CatchUpAsync(HttpContext context)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        limit.CancelAfter(limits.CommitWait);
        try
        {
            await cluster.CatchUpAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            throw Problems.NotLinearizable();
        }
    }
}
