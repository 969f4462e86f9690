using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>What would happen if a node failed.</summary>
internal static class ForecastEndpoints
{
    public static void MapForecast(this IEndpointRouteBuilder routes) => routes.MapGet("/v1/forecast", GetAsync)
        .WithName("getForecast").WithTags("nodes")
        .WithSummary("What would happen if a node failed")
        .WithDescription("For each member, if it hangs, is cut off, or loses power together with its BMC: whether quorum stays, "
            + "which devices give the evidence, where each service goes, and about how long that takes; or what waits for an "
            + "operator. With planned work, the same for the cluster after that work. Changes nothing.")
        .AnswersProblems(ProblemKinds.UnknownNode, ProblemKinds.WrongState);

    private static async Task<Ok<ForecastDocument>> GetAsync(
        [Description("Only the failures of this node.")] string? node,
        [Description("As if this node were drained.")] string? drain,
        [Description("As if this node were in maintenance.")] string? maintenance,
        [Description("As if this node had been drained, stopped and removed.")] string? remove,
        ICluster cluster,
        CancellationToken cancellation)
    {
        foreach (string name in new[] { node, drain, maintenance, remove }.OfType<string>().Distinct())
        {
            await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        }

        var question = new ForecastQuestion { Node = node, Drain = drain, Maintenance = maintenance, Remove = remove };
        return TypedResults.Ok(await cluster.ForecastAsync(question, cancellation).ConfigureAwait(false));
    }
}
