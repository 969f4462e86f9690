using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Metrics;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>For orchestrators, load balancers and Prometheus.</summary>
internal static class HealthEndpoints
{
    public static void MapHealth(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/healthz/live", GetLiveAsync)
            .WithName("isLive").WithTags("health")
            .IsOpen()
            .WithSummary("Whether the daemon is alive")
            .WithDescription("Succeeds if the daemon's main loop responds. If it keeps failing, restart the daemon.");
        routes.MapGet("/healthz/ready", GetReadyAsync)
            .WithName("isReady").WithTags("health")
            .IsOpen()
            .WithSummary("Whether this node is a member with a lease")
            .WithDescription("The node's lock managers grant locks only while this holds.")
            .AnswersProblems(ProblemKinds.NotReady);
        routes.MapGet("/metrics", GetMetricsAsync)
            .WithName("getMetrics").WithTags("health")
            .WithSummary("Metrics for Prometheus")
            .WithDescription("The text exposition format, version 0.0.4.")
            .Produces<string>(200, "text/plain");
    }

    /// <summary>Load balancers often probe with HEAD. The server still leaves the body out.</summary>
    public static Task RouteHeadAsGet(HttpContext context, RequestDelegate next)
    {
        if (HttpMethods.IsHead(context.Request.Method) && context.Request.Path.StartsWithSegments("/healthz", StringComparison.Ordinal))
        {
            context.Request.Method = HttpMethods.Get;
        }

        return next(context);
    }

    private static async Task<Ok<HealthDocument>> GetLiveAsync(ICluster cluster, CancellationToken cancellation)
    {
        await cluster.ReadOwnStatusAsync(cancellation).ConfigureAwait(false);
        return TypedResults.Ok(new HealthDocument("live"));
    }

    private static async Task<Ok<HealthDocument>> GetReadyAsync(ICluster cluster, CancellationToken cancellation)
    {
        OwnStatus self = await cluster.ReadOwnStatusAsync(cancellation).ConfigureAwait(false);
        string leader = self.Leader is { } name ? $"The leader is {name}." : "No leader is known: make sure that a majority of the nodes is running.";
        if (self is not { State: NodeState.Up })
        {
            throw Problems.NotReady(
                $"Node {self.Node} is not a member (state: {self.State?.ToString().ToLowerInvariant() ?? "unknown"}). {leader}");
        }

        return self.HasLease
            ? TypedResults.Ok(new HealthDocument("ready"))
            : throw Problems.NotReady($"Node {self.Node} holds no lease. {leader}");
    }

    private static async Task GetMetricsAsync(
        HttpResponse response, MetricsScrape scrape, ShutdownNotice shutdown, CancellationToken cancellation)
    {
        response.ContentType = MetricsCollector.ContentType;
        long began = Environment.TickCount64;
        await scrape.WriteAsync(response.BodyWriter, cancellation).ConfigureAwait(false);
        if (response.HttpContext.Request.Headers.ContainsKey(ShutdownNotice.ScraperHeader))
        {
            shutdown.Scraped($"{response.HttpContext.Connection.RemoteIpAddress}", began);
        }
    }
}
