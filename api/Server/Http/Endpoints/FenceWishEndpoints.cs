using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;
using FenceKind = Cluster.Membership.Protocol.FenceKind;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>What a fence operation would do, letting one go on, cancelling one, and letting a node in again.</summary>
internal static class FenceWishEndpoints
{
    private const int LongestReason = 512;

    public static void MapFenceWishes(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/nodes/{name}/fence-plan", PlanAsync)
            .WithName("planFence").WithTags("nodes", "fencing")
            .WithSummary("The exact plan for fencing a node now")
            .WithDescription("Levels, devices, executors, delays, worst-case time and obstacles. Changes nothing.")
            .AnswersProblems(ProblemKinds.UnknownNode);
        routes.MapPost("/v1/nodes/{name}/unfence", UnfenceAsync)
            .WithMetadata(WhoHeader.Metadata)
            .WithName("unfenceNode").WithTags("nodes", "fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Unfence a node, or power it on")
            .WithDescription("Opens an operation in which the node's devices unfence it or power it on. This proves nothing about the node.")
            .Accepts<UnfenceRequest>("application/json")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.UnknownOperation, ProblemKinds.Conflict, ProblemKinds.IdempotencyKeyReused)
            .WithMetadata(new RequestHeaderMetadata("Idempotency-Key", "1 to 128 visible ASCII characters that identify this request, preferably a new UUID."));
        routes.MapPost("/v1/fencing/operations/{id}/override", OverrideAsync)
            .WithName("overrideFence").WithTags("fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Allow a held fence operation to proceed")
            .WithDescription("For an operation that the rate limit's window holds, or that has used up its attempts. Applies once, not to later holds. An operation that waits for a majority can't be overridden.")
            .Accepts<FenceOverrideRequest>("application/json")
            .Submits(ProblemKinds.UnknownOperation, ProblemKinds.WouldLoseQuorum);
        routes.MapPost("/v1/fencing/operations/{id}/cancel", CancelAsync)
            .WithName("cancelFence").WithTags("fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Cancel a fence operation that has not stopped its target")
            .WithDescription("No further attempt begins. The operation closes as `cancelled` once no order can still take effect; "
                + "if one does, it goes on as a fence. Nothing that the node held is released by this. Needs feature level 14.")
            .Accepts<FenceCancelRequest>("application/json")
            .Submits(ProblemKinds.UnknownOperation);
    }

    private static async Task<Ok<FencePlanDocument>> PlanAsync(
        [Description("The node's name.")] string name,
        ICluster cluster,
        [Description("off, reboot or on. Default: reboot.")] string? kind,
        CancellationToken cancellation)
    {
        FenceKind what = kind switch
        {
            null or "reboot" => FenceKind.Reboot,
            "off" => FenceKind.Off,
            "on" => FenceKind.On,
            _ => throw Problems.InvalidParameter($"kind={Problems.Shown(kind)} is invalid; use off, reboot or on."),
        };
        if (await cluster.PlanFenceAsync(name, what, cancellation).ConfigureAwait(false) is { } plan)
        {
            return TypedResults.Ok(plan);
        }

        throw Problems.UnknownNode(name, (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).Nodes);
    }

    private static async Task<Accepted<FenceOperationDocument>> UnfenceAsync(
        [Description("The node's name.")] string name, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        NodeDocument node = await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        string key = QueryValues.IdempotencyKey(request.Headers["Idempotency-Key"]);
        UnfenceRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.UnfenceRequest, """{"reason":"why it is unfenced"}""").ConfigureAwait(false);
        string reason = RequestBody.Required(body.Reason, "reason", LongestReason, "Give the reason for unfencing the node: it is recorded in the ledger.");

        // clusterctl sends the account's name unasked, so the reserved one must not fail the request.
        string who = RequestBody.Requester(WhoHeader.Given(request) is { } given and not "cluster" ? given : null);
        var command = new Command
        {
            FenceOpen = new FenceOpen { Node = node.Id, Kind = FenceKind.On, Reason = reason, Requester = who, IdempotencyKey = key },
        };
        return await NodeEndpoints.OpenAsync($"Unfencing {node.Name}", command, writer, cancellation).ConfigureAwait(false);
    }

    private static async Task<Ok<FenceOperationDocument>> OverrideAsync(
        [Description("The operation's id.")] string id, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        FenceOperationDocument present = await FencingEndpoints.FindAsync(id, cluster, cancellation).ConfigureAwait(false);
        ulong number = present.Id;
        FenceOverrideRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.FenceOverrideRequest, """{"who":"your name","reason":"why it may proceed"}""").ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        string reason = RequestBody.Required(body.Reason, "reason", LongestReason, "Give the reason for the override: it is recorded in the ledger.");
        await writer.SubmitAsync(
            $"Overriding the hold of fence operation {number} on {present.Node}",
            new Command { FenceOverride = new FenceOverride { Operation = number, Reason = reason, Who = who } },
            cancellation).ConfigureAwait(false);
        return TypedResults.Ok(await writer.After.ReadOperationAsync(number, cancellation).ConfigureAwait(false) ?? throw Problems.UnknownOperation(id));
    }

    private static async Task<Accepted<FenceOperationDocument>> CancelAsync(
        [Description("The operation's id.")] string id, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        FenceOperationDocument present = await FencingEndpoints.FindAsync(id, cluster, cancellation).ConfigureAwait(false);
        FenceCancelRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.FenceCancelRequest, """{"who":"your name","reason":"why it is not wanted"}""").ConfigureAwait(false);
        FenceCancel cancel = new()
        {
            Operation = present.Id,
            Who = RequestBody.Who(body.Who),
            Reason = RequestBody.Optional(body.Reason, "reason", LongestReason),
        };
        writer.Node = present.Node;
        string what = $"Cancelling fence operation {present.Id} on {present.Node}";
        return await NodeEndpoints.OpenAsync(what, new Command { FenceCancel = cancel }, writer, cancellation).ConfigureAwait(false);
    }
}
