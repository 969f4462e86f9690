using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Reports;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>What <c>clusterctl report</c> collects of each node.</summary>
internal static class ReportEndpoints
{
    public static void MapReports(this IEndpointRouteBuilder routes) => routes.MapGet("/v1/nodes/{name}/report", GetAsync)
        .WithName("getNodeReport").WithTags("logs")
        .Takes(ApiRole.Admin)
        .WithSummary("A node's status, history, configuration and logs, without secrets")
        .WithDescription("Any node fetches it over the links between the daemons, also without quorum, within 40 seconds. "
            + "If the node does not answer or its release is too old, 'missing' gives the reason.")
        .AnswersProblems(ProblemKinds.InvalidParameter, ProblemKinds.UnknownNode);

    private static async Task<Ok<NodeReportDocument>> GetAsync(
        [Description("The node's name.")] string name,
        [Description("Nothing older than this time, by the answering node's clock. Default: a day ago.")] string? from,
        [Description("Nothing newer than this time.")] string? to,
        ICluster cluster,
        ReportExchange exchange,
        CancellationToken cancellation)
    {
        var period = new ReportQuestion(
            HistoryEndpoints.Time(from, "from") ?? DateTime.UtcNow.AddDays(-1), HistoryEndpoints.Time(to, "to"));
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);

        // A node that has not joined yet does not list itself.
        uint? peer = name == now.AnsweredBy
            ? null
            : now.Nodes.FirstOrDefault(node => node.Name == name)?.Id ?? throw Problems.UnknownNode(name, now.Nodes);
        return TypedResults.Ok(await exchange.ReadAsync(name, peer, period, cancellation).ConfigureAwait(false));
    }
}
