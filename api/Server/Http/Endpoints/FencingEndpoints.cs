using System.ComponentModel;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The fence ledger.</summary>
internal static class FencingEndpoints
{
    private const int MostOperations = 500;

    public static void MapFencing(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/fencing/operations", GetOperationsAsync)
            .WithName("listFenceOperations").WithTags("fencing")
            .WithSummary("The fence ledger")
            .WithDescription("Fence operations with their target, requester, and every attempt and what it observed; paginated. The ledger survives a restart of the whole cluster.");
        routes.MapGet("/v1/fencing/operations/{id}", GetOperationAsync)
            .WithName("getFenceOperation").WithTags("fencing")
            .WithSummary("One fence operation")
            .WithDescription("Includes all attempts: their executor, device and observation.")
            .AnswersProblems(ProblemKinds.UnknownOperation);
    }

    private static async Task<Ok<FenceOperationPage>> GetOperationsAsync(
        ICluster cluster,
        [Description("The 'next' of the previous page; omit for the first page.")] string? cursor,
        [Description("An older name for 'cursor'; used if 'cursor' is omitted.")] string? after,
        [Description("Maximum number of operations, 1 to 500. Default: 100.")] string? limit,
        [Description("true: only open operations.")] string? open,
        [Description("Only operations on the node with this name, which may be a removed one.")] string? node,
        [Description("true: newest first. Default: oldest first.")] string? newest,
        CancellationToken cancellation)
    {
        ulong from = 0;
        if ((cursor ?? after) is { Length: > 0 } place && !QueryValues.TryOperation(place, out from))
        {
            throw Problems.InvalidParameter($"cursor={Problems.Shown(place)} is not a valid cursor for this list. Pass the 'next' of the previous page, or omit it to start over.");
        }

        int most = QueryValues.Number(limit, "limit", 100, 1, MostOperations);
        var query = new OperationQuery(from, most + 1)
        {
            OpenOnly = QueryValues.Flag(open, "open"),
            Node = string.IsNullOrEmpty(node) ? null : node,
            NewestFirst = QueryValues.Flag(newest, "newest"),
        };
        IReadOnlyList<FenceOperationDocument> operations = await cluster.ReadOperationsAsync(query, cancellation).ConfigureAwait(false);
        bool more = operations.Count > most;
        FenceOperationDocument[] page = [.. operations.Take(most)];
        UnrecordedFenceDocument? own = from == 0 ? await cluster.ReadUnrecordedFenceAsync(cancellation).ConfigureAwait(false) : null;
        return TypedResults.Ok(new FenceOperationPage(page, more ? page[^1].Id.ToString(CultureInfo.InvariantCulture) : null)
        {
            Unrecorded = query.Node is null || query.Node == own?.Node ? own : null,
        });
    }

    private static async Task<Ok<FenceOperationDocument>> GetOperationAsync(
        [Description("The operation's id.")] string id, ICluster cluster, CancellationToken cancellation) =>
        TypedResults.Ok(await FindAsync(id, cluster, cancellation).ConfigureAwait(false));

    /// <exception cref="ProblemException">There is no such operation.</exception>
    public static async Task<FenceOperationDocument> FindAsync(string id, ICluster cluster, CancellationToken cancellation)
    {
        FenceOperationDocument? operation = QueryValues.TryOperation(id, out ulong number)
            ? await cluster.ReadOperationAsync(number, cancellation).ConfigureAwait(false)
            : null;
        return operation ?? throw Problems.UnknownOperation(id);
    }
}
