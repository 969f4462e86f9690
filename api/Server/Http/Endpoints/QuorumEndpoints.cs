using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Quorum: how it stands, and what would become of it.</summary>
internal static class QuorumEndpoints
{
    public static void MapQuorum(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/quorum", GetQuorumAsync)
            .WithName("getQuorum").WithTags("quorum")
            .WithSummary("Quorum, leader and lease")
            .WithDescription("As the answering node sees it.");
        routes.MapPost("/v1/quorum/assemble", AssembleAsync)
            .WithName("assembleCluster").WithTags("quorum")
            .Takes(ApiRole.Operator)
            .WithSummary("End wait-for-all: continue without the missing nodes")
            .WithDescription("After a cold start, wait-for-all blocks the cluster until every node has been seen. With this "
                + "request an operator confirms that the missing nodes are not running. A majority is still required.")
            .Accepts<AssembleRequest>("application/json")
            .Submits(ProblemKinds.Stale);
        routes.MapPost("/v1/quorum/simulate", SimulateAsync)
            .WithName("simulateQuorum").WithTags("quorum")
            .Takes(ApiRole.Viewer)
            .WithSummary("Which failures this cluster, or a hypothetical one, survives")
            .WithDescription("Reports the simultaneous and successive failures that are survived, the single points of failure, "
                + "the outcome of a cold start with missing nodes, and the side that continues after each partition. Changes "
                + "nothing. An empty object means this cluster.")
            .Accepts<QuorumSimulationRequest>("application/json")
            .AnswersProblems(ProblemKinds.InvalidBody);
    }

    private static async Task<Ok<QuorumDocument>> AssembleAsync(
        HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        AssembleRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.AssembleRequest, $$"""{"who":"your name","cluster":"{{cluster.Name}}"}""").ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        if (body.Cluster != cluster.Name)
        {
            throw Problems.InvalidBody(
                $"'cluster' must repeat the cluster's id, '{cluster.Name}', as a confirmation. Nothing was done. Make sure that the missing nodes are not running.");
        }

        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        if (now.Quorum is { Quorate: true, Role: ConsensusRole.Leader }
            && now.Nodes.Any(node => node is { LeftOff: true, RebootLoop: false }))
        {
            // Scripts for 0.7.0 and earlier do this after a recovery, which needs it no more.
            return TypedResults.Ok(now.Quorum);
        }

        if (now.Quorum.Quorate)
        {
            // A daemon that has not joined counts as quorate once it knows a leader, which may still wait for all.
            throw now.Quorum is { Lease.Held: false, Role: not ConsensusRole.Leader, Leader: { } leader }
                ? new ProblemException(
                    ProblemKinds.WrongState,
                    $"This node has not joined. Nothing was done. Run on the leader, {leader}: clusterctl quorum assemble --force")
                : Problems.NothingToAssemble();
        }

        await writer.SubmitAsync(
            "Continuing without the missing nodes",
            await cluster.MakeAssembleAsync(who, cancellation).ConfigureAwait(false),
            cancellation,
            needsQuorum: false).ConfigureAwait(false);
        QuorumDocument after = (await writer.After.ReadAsync(cancellation).ConfigureAwait(false)).Quorum;
        return TypedResults.Ok(writer.IsDry ? after with { Missing = [] } : after);
    }

    private static async Task<Ok<QuorumDocument>> GetQuorumAsync(ICluster cluster, CancellationToken cancellation) =>
        TypedResults.Ok((await cluster.ReadAsync(cancellation).ConfigureAwait(false)).Quorum);

    private static async Task<Ok<QuorumSimulationDocument>> SimulateAsync(HttpRequest request, ICluster cluster, CancellationToken cancellation)
    {
        QuorumSimulationRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.QuorumSimulationRequest, """{"nodes":[{"name":"n1","votes":2},{"name":"n2"},{"name":"n3"}],"fail":["n1"]}""")
            .ConfigureAwait(false);
        ClusterDocument? now = body.Nodes is null ? await cluster.ReadAsync(cancellation).ConfigureAwait(false) : null;
        ForecastDocument? forecast = now is null ? null : await cluster.ForecastAsync(new(), cancellation).ConfigureAwait(false);
        try
        {
            return TypedResults.Ok(QuorumQuestion.Answer(body, now, forecast));
        }
        catch (ArgumentException error)
        {
            throw Problems.InvalidBody($"Can't run the simulation: {Problems.Shown(error.Message, 300)}.");
        }
    }
}
