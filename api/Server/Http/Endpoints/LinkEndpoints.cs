using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The ways between the nodes.</summary>
internal static class LinkEndpoints
{
    public static void MapLinks(this IEndpointRouteBuilder routes) => routes.MapGet("/v1/links", GetLinks)
        .WithName("listLinks").WithTags("nodes")
        .WithSummary("The network paths from the answering node to its peers")
        .WithDescription("One path for each address of each peer: whether it is connected and in use, when it last worked, and "
            + "its round-trip time. Check every node: a path can fail in one direction only.");

    private static Ok<LinkList> GetLinks(ICluster cluster, [Description("Only the paths to this peer.")] string? node) =>
        TypedResults.Ok(new LinkList([.. cluster.Links.Where(link => node is null || link.Node == node)]));
}
