using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Locks;
using Cluster.Locks.Inspection;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>What the lock managers tell of their lock spaces.</summary>
internal static class LockEndpoints
{
    public static void MapLocks(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/locks", async (LockInspector locks, [AsParameters] PageQuery page, CancellationToken cancellation) =>
                TypedResults.Ok(await locks.ReadSpacesAsync(page, cancellation).ConfigureAwait(false)))
            .WithName("listLockSpaces").WithTags("locks")
            .WithSummary("All lock spaces")
            .WithDescription("Each with its group, what it waits for, and every member's report: state, locks held and locks "
                + "mastered. Members on all nodes are queried; one that does not respond within two seconds is marked as such.");
        routes.MapGet("/v1/locks/{space}", async ([Description("The space's name.")] string space, LockInspector locks, CancellationToken cancellation) =>
                TypedResults.Ok(await locks.ReadSpaceAsync(space, cancellation).ConfigureAwait(false)))
            .WithName("getLockSpace").WithTags("locks")
            .WithSummary("One lock space")
            .WithDescription("Its group, what it waits for, and every member's report.")
            .AnswersProblems(ProblemKinds.UnknownGroup);
        routes.MapGet("/v1/locks/{space}/resources", GetResourcesAsync)
            .WithName("listLockResources").WithTags("locks")
            .WithSummary("Resources with their locks")
            .WithDescription("Holders and waiters of each resource as its master sees them, with their processes and what blocks each waiter. "
                + "Locking continues during the read: one page is a consistent view of each master, but several pages are not, "
                + "and may list a resource twice.")
            .AnswersProblems(ProblemKinds.UnknownGroup);
        routes.MapGet("/v1/locks/{space}/waits", GetWaitsAsync)
            .WithName("listLockWaits").WithTags("locks")
            .WithSummary("The wait-for graph of a lock space")
            .WithDescription("The edges of the wait-for graph over all resources of the space.")
            .AnswersProblems(ProblemKinds.UnknownGroup);
        routes.MapDelete("/v1/locks/{space}/orphans", PurgeOrphansAsync)
            .WithMetadata(WhoHeader.Metadata)
            .WithName("purgeLockOrphans").WithTags("locks")
            .Takes(ApiRole.Operator)
            .WithSummary("Release orphaned locks")
            .WithDescription("Releases persistent locks whose owner is gone, so that others can lock the resources. The next "
                + "holder sees whatever the owner left half done: a value block that the owner could write becomes invalid. "
                + "Select the locks with at least one parameter.")
            .AnswersProblems(ProblemKinds.UnknownGroup, ProblemKinds.InvalidBody);
        routes.MapDelete("/v1/locks/{space}/sessions", EndSessionsAsync)
            .WithMetadata(WhoHeader.Metadata)
            .WithName("endLockSessions").WithTags("locks")
            .Takes(ApiRole.Operator)
            .WithSummary("End a process's sessions with lockd")
            .WithDescription("The client is notified that its locks are lost, and its waiting requests are given up. Its locks "
                + "pass on only when it releases them or its process has ended; lockd's --late-holder policy applies if it does neither.")
            .AnswersProblems(ProblemKinds.UnknownGroup, ProblemKinds.InvalidBody);
    }

    private static async Task<Ok<LockSessionsEndedDocument>> EndSessionsAsync(
        [Description("The space's name.")] string space,
        LockInspector locks,
        HttpRequest request,
        ClusterWriter writer,
        CancellationToken cancellation,
        [Description("The node on which the process runs. Required.")] string? node = null,
        [Description("The id of the client process. Required.")] string? process = null,
        [Description("Only the session with this number. Default: all sessions of the process.")] string? session = null,
        [Description("Only the sessions that use the resource with this name. A Python client loses only those locks. "
            + "A lockd before 0.9.0 ignores it.")]
        string? name = null)
    {
        if (node is null || process is null)
        {
            throw Problems.InvalidParameter("Name the client by node and process; GET /v1/locks/{space}/resources lists both for each lock.");
        }

        writer.Who = WhoHeader.Signed(request);
        var order = new LockQuestion
        {
            Topic = writer.IsDry ? LockTopic.CountSessions : LockTopic.EndSessions,
            Name = name,
            Process = QueryValues.Number(process, "process", 0, 1, int.MaxValue),
            Session = session is null ? null : (ulong)QueryValues.Number(session, "session", 0, 1, int.MaxValue),
        };
        LockSessionsEndedDocument ended = await locks.EndSessionsAsync(space, order, node, cancellation).ConfigureAwait(false);
        string what = $"Ending sessions of process {order.Process} in lock space {space}";
        await writer.RecordAsync("sessions-end", what, Problems.Shown(node)).ConfigureAwait(false);
        return TypedResults.Ok(ended);
    }

    private static async Task<Ok<LockPurgeDocument>> PurgeOrphansAsync(
        [Description("The space's name.")] string space,
        LockInspector locks,
        HttpRequest request,
        ClusterWriter writer,
        CancellationToken cancellation,
        [Description("Only orphans on the resource with this name.")] string? name = null,
        [Description("Only orphans kept by this node's lockd.")] string? node = null,
        [Description("Only orphans left by the process with this id.")] string? process = null)
    {
        if (name is null && node is null && process is null)
        {
            throw Problems.InvalidParameter("Select the orphans to release by name, node or process.");
        }

        writer.Who = WhoHeader.Signed(request);
        var order = new LockQuestion
        {
            Topic = writer.IsDry ? LockTopic.CountOrphans : LockTopic.PurgeOrphans,
            Name = name,
            Process = process is null ? null : QueryValues.Number(process, "process", 0, 1, int.MaxValue),
        };
        LockPurgeDocument done = await locks.PurgeOrphansAsync(space, order, node, cancellation).ConfigureAwait(false);
        string what = $"Releasing {done.Purged} of the orphaned locks in lock space {space}";
        await writer.RecordAsync("orphans-purge", what, node is null ? null : Problems.Shown(node)).ConfigureAwait(false);
        return TypedResults.Ok(done);
    }

    private static async Task<Ok<LockWaitList>> GetWaitsAsync(
        [Description("The space's name.")] string space,
        LockInspector locks,
        CancellationToken cancellation,
        [Description("The 'next' of the previous page; omit for the first page.")] string? cursor = null,
        [Description("Maximum number of resources of each master whose waits are returned, 1 to 500. Default: 500.")] string? limit = null) =>
        TypedResults.Ok(await locks.ReadWaitsAsync(
            space, QueryValues.Number(limit, "limit", LockInspector.MostResources, 1, LockInspector.MostResources), cursor, cancellation).ConfigureAwait(false));

    private static async Task<Ok<LockResourceList>> GetResourcesAsync(
        [Description("The space's name.")] string space,
        LockInspector locks,
        CancellationToken cancellation,
        [Description("Only the resource with this name.")] string? name = null,
        [Description("used (default): all resources with locks; contended: those with waiters; orphaned: those with locks whose owner is gone.")]
        string? only = null,
        [Description("The 'next' of the previous page; omit for the first page.")] string? cursor = null,
        [Description("An older name for 'cursor'; used if 'cursor' is omitted.")] string? after = null,
        [Description("Maximum number of resources, 1 to 500. Default: 100.")] string? limit = null)
    {
        var question = new LockQuestion
        {
            Topic = LockTopic.Resources,
            Name = name,
            Filter = only switch
            {
                null or "used" => ResourceFilter.Used,
                "contended" => ResourceFilter.Contended,
                "orphaned" => ResourceFilter.Orphaned,
                _ => throw Problems.InvalidParameter($"only={Problems.Shown(only)} is invalid; use used, contended or orphaned."),
            },
            Limit = QueryValues.Number(limit, "limit", 100, 1, LockInspector.MostResources),
        };
        return TypedResults.Ok(await locks.ReadResourcesAsync(space, question, cursor ?? after, cancellation).ConfigureAwait(false));
    }
}
