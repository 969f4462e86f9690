using System.ComponentModel;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The cluster as a whole, and its groups.</summary>
internal static class ClusterEndpoints
{
    public static void MapCluster(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/cluster", GetClusterAsync)
            .WithName("getCluster").WithTags("cluster")
            .WithSummary("A snapshot of the whole cluster")
            .WithDescription("The answering node's view: quorum, nodes, open fence operations, groups, and what needs "
                + "attention. Resume the events from its position. With If-None-Match it returns 304 as long as only times and "
                + "log indexes have changed.")
            .Produces(StatusCodes.Status304NotModified)
            .WithMetadata(new RequestHeaderMetadata("If-None-Match", "The ETag of the previous response."));
        routes.MapGet("/v1/groups", GetGroupsAsync)
            .WithName("listGroups").WithTags("groups")
            .WithSummary("All groups")
            .WithDescription("Lock spaces are groups: their members, generation, and what they wait for.");
        routes.MapGet("/v1/groups/{name}", GetGroupAsync)
            .WithName("getGroup").WithTags("groups")
            .WithSummary("One group")
            .WithDescription("Its members, generation, departed members, and what it waits for.")
            .AnswersProblems(ProblemKinds.UnknownGroup);
        routes.MapGet("/v1/groups/{name}/members", GetMembersAsync)
            .WithName("listGroupMembers").WithTags("groups")
            .WithSummary("The members of one group")
            .WithDescription("Ordered by slot and paginated, for very large groups.")
            .AnswersProblems(ProblemKinds.UnknownGroup);
    }

    private static async Task<Results<Ok<ClusterDocument>, StatusCodeHttpResult>> GetClusterAsync(
        HttpContext context,
        ICluster cluster,
        [Description("Leave out the other nodes, operations, groups, services, and the problems that all nodes know.")]
        string? own,
        CancellationToken cancellation)
    {
        await cluster.RefreshHealthAsync(cancellation).ConfigureAwait(false);
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        now = QueryValues.Flag(own, "own") ? OwnView.Of(now) : now;
        string tag = ClusterTag.Of(now);
        context.Response.Headers.ETag = tag;
        return context.Request.Headers.IfNoneMatch == tag ? TypedResults.StatusCode(StatusCodes.Status304NotModified) : TypedResults.Ok(now);
    }

    private static async Task<Ok<GroupList>> GetGroupsAsync(
        ICluster cluster,
        [AsParameters] PageQuery page,
        [AsParameters] FilterQuery filter,
        [Description("Only the groups with a present or departed member on this node; * and ? are wildcards.")] string? node,
        CancellationToken cancellation)
    {
        (IReadOnlyList<GroupDocument> groups, string? next) = page.Cut(
            filter.Apply(ListKinds.Groups, (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).Groups, node),
            "groups",
            group => group.Name);
        return TypedResults.Ok(new GroupList(groups, next));
    }

    private static async Task<Ok<GroupMemberList>> GetMembersAsync(
        [Description("The group's name.")] string name, ICluster cluster, [AsParameters] PageQuery page, CancellationToken cancellation)
    {
        GroupDocument group = await FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        (IReadOnlyList<GroupMemberDocument> members, string? next) = page.Cut(
            group.Members, "members", member => member.Slot.ToString("D10", CultureInfo.InvariantCulture));
        return TypedResults.Ok(new GroupMemberList(group.Generation, members, next));
    }

    private static async Task<Ok<GroupDocument>> GetGroupAsync(
        [Description("The group's name.")] string name, ICluster cluster, CancellationToken cancellation) =>
        TypedResults.Ok(await FindAsync(name, cluster, cancellation).ConfigureAwait(false));

    private static async Task<GroupDocument> FindAsync(string name, ICluster cluster, CancellationToken cancellation)
    {
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        return now.Groups.FirstOrDefault(group => group.Name == name) ?? throw Problems.UnknownGroup(name);
    }
}
