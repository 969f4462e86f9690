using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Events;
using Cluster.Membership;
using Microsoft.Extensions.Primitives;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The cluster's single order of events, as a stream or page by page.</summary>
internal static class EventEndpoints
{
    private const int MostEvents = 1000;

    public static void MapEvents(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/events", GetAsync)
            .WithName("getEvents").WithTags("events")
            .WithSummary("The events, in order")
            .WithDescription("With Accept: text/event-stream, an endless stream: each event is a CloudEvents document whose id "
                + "is its position. Resume a broken stream with Last-Event-ID. Otherwise returns one page as JSON. The order is "
                + "the same on every node, so a reader may resume on another node. For events that are no longer retained, a "
                + "stream sends 'event: reset' and a page returns 410. A reader that is too slow gets 'event: behind' and the "
                + "stream ends; it should reconnect from its last position. A stream also ends soon after its token or "
                + "certificate becomes invalid.")
            .Produces<EventPage>(200, "application/json", EventStream.MediaType)
            .AnswersProblems(ProblemKinds.EventsTrimmed, ProblemKinds.TooManyStreams)
            .WithMetadata(new RequestHeaderMetadata("Last-Event-ID", "The position of the last event received. Overrides 'after'."));
    }

    private static async Task<IResult> GetAsync(
        HttpRequest request,
        ICluster cluster,
        CallerReader callers,
        StreamGate gate,
        EventHub hub,
        ApiLimits limits,
        IHostApplicationLifetime lifetime,
        [Description("Only events after this position; 'now' for future events only. Default: all retained events.")] string? after,
        [Description("Maximum number of events on a page, 1 to 1000. Default: 100.")] string? limit,
        [Description("How long to wait for the first event, e.g. 500ms; at most 30s. Default: 0s.")] string? wait,
        CancellationToken cancellation)
    {
        bool stream = EventStream.IsAskedFor(request);
        StringValues lastSeen = stream ? request.Headers["Last-Event-ID"] : StringValues.Empty;
        EventPosition position = !StringValues.IsNullOrEmpty(lastSeen)
            ? QueryValues.Position(lastSeen.ToString(), "Last-Event-ID")
            : await StartAsync(after, cluster, cancellation).ConfigureAwait(false);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellation, lifetime.ApplicationStopping);
        bool isLocal = CallerReader.IsLocal(request.HttpContext);
        if (stream)
        {
            using IDisposable place = gate.Enter(isLocal);
            Task watching = callers.EndWithProofAsync(request.HttpContext, limits.StreamRecheck, stopping);
            try
            {
                await new EventStream(cluster, hub).WriteAsync(request.HttpContext, position, stopping.Token).ConfigureAwait(false);
            }
            finally
            {
                await stopping.CancelAsync().ConfigureAwait(false);
                await watching.ConfigureAwait(false);
            }

            return Results.Empty;
        }

        var page = new EventPages(cluster, gate, isLocal);
        return TypedResults.Ok(await page.ReadAsync(
            position,
            QueryValues.Number(limit, "limit", 100, 1, MostEvents),
            QueryValues.Duration(wait, "wait", limits.LongestWait),
            stopping.Token).ConfigureAwait(false));
    }

    private static async Task<EventPosition> StartAsync(string? after, ICluster cluster, CancellationToken cancellation)
    {
        if (after is not null and not "now")
        {
            return QueryValues.Position(after, "after");
        }

        EventSlice slice = await cluster.ReadEventsAsync(EventPosition.Start, 0, cancellation).ConfigureAwait(false);
        return after is null ? slice.DroppedThrough : slice.Last;
    }
}
