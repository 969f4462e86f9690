using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Metrics;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Stopping the whole cluster.</summary>
internal static class ShutdownEndpoints
{
    public static void MapShutdown(this IEndpointRouteBuilder routes) =>
        routes.MapPost("/v1/cluster/shutdown", ShutDownAsync)
            .WithName("shutDownCluster").WithTags("cluster")
            .Takes(ApiRole.Admin)
            .WithSummary("Stop every node without fencing")
            .WithDescription("Every node is drained, leaves gracefully and stops its daemon. Under systemd it first unmounts its "
                + "shared file systems and stops lockd. The machines stay on, and the API can't start the cluster again. The "
                + "request is refused while a node is silent or waits to be fenced.")
            .Accepts<ShutdownRequest>("application/json")
            .Submits();

    private static async Task<Accepted<ShutdownDocument>> ShutDownAsync(
        HttpRequest request, ICluster cluster, ClusterWriter writer, ShutdownNotice notice, CancellationToken cancellation)
    {
        string example = $$"""{"who":"your name","cluster":"{{cluster.Name}}"}""";
        ShutdownRequest body =
            await RequestBody.ReadAsync(request, ApiJson.Default.ShutdownRequest, example).ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        if (body.Cluster != cluster.Name)
        {
            throw Problems.InvalidBody(
                $"'cluster' must repeat the cluster's id, '{cluster.Name}', as a confirmation. Nothing was done.");
        }

        const string What = "The shutdown";
        writer.Who = who;
        writer.Deed = $"The shutdown of the cluster, requested by {who}";
        await writer.CatchUpAsync(What, cancellation).ConfigureAwait(false);
        ClusterDocument before = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        await writer.SubmitAsync(What, new Command { ClusterShutdown = new() { Who = who } }, cancellation).ConfigureAwait(false);
        if (body.AwaitScrape == true && !writer.IsDry)
        {
            notice.Extend();
        }

        return TypedResults.Accepted("/v1/cluster", new ShutdownDocument(
            [.. before.Nodes.Where(node => node.State == NodeState.Up).Select(node => node.Name)],
            [.. before.Groups.Where(group => group.Members.Count > 0).Select(group => group.Name)]));
    }
}
