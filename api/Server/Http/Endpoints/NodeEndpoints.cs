using System.ComponentModel;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;
using FenceKind = Cluster.Api.Contract.FenceKind;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Nodes: reading them, fencing them, and a human's word that one is stopped.</summary>
internal static class NodeEndpoints
{
    private const int LongestReason = 512;

    public static void MapNodes(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/nodes", GetNodesAsync)
            .WithName("listNodes").WithTags("nodes")
            .WithSummary("All nodes")
            .WithDescription("Ordered by id, each with its latest incarnation.");
        routes.MapGet("/v1/nodes/{name}", GetNodeAsync)
            .WithName("getNode").WithTags("nodes")
            .WithSummary("One node")
            .WithDescription("Its latest incarnation, and any evidence that it is stopped. The ETag is the version of its editable properties, and does not cover its incarnation.")
            .AnswersProblems(ProblemKinds.UnknownNode);
        routes.MapPost("/v1/nodes/{name}/fence", FenceAsync)
            .WithName("fenceNode").WithTags("nodes", "fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Fence a node")
            .WithDescription("Opens a fence operation, or returns the one in progress for this node. Returns once the intent is "
                + "committed; follow the operation at the Location. If a response is lost, repeat the request with the same "
                + "Idempotency-Key.")
            .Accepts<FenceRequest>("application/json")
            .Submits(
                ProblemKinds.UnknownNode, ProblemKinds.UnknownOperation, ProblemKinds.WouldLoseQuorum, ProblemKinds.Stale, ProblemKinds.Conflict, ProblemKinds.IdempotencyKeyReused)
            .WithMetadata(new RequestHeaderMetadata(
                "Idempotency-Key", "1 to 128 visible ASCII characters that identify this request, preferably a new UUID."));
        routes.MapPost("/v1/nodes/{name}/confirm-fenced", ConfirmAsync)
            .WithName("confirmFenced").WithTags("nodes", "fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Confirm manually that a node is stopped")
            .WithDescription("For a node that is down or suspect, and can't be fenced by a device. "
                + "The confirmation is recorded with your "
                + "name and releases what the node held: if the node is still running, data is destroyed. Check the machine "
                + "first. With two voters, a node that has lost its peer then continues alone, unless its daemon was started "
                + "after the two were last in contact.")
            .Accepts<ConfirmFencedRequest>("application/json")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.Stale);
    }

    private static async Task<Ok<NodeList>> GetNodesAsync(
        ICluster cluster,
        [AsParameters] PageQuery page,
        [AsParameters] FilterQuery filter,
        [Description("Only the nodes with this label, as KEY=VALUE.")] string? label,
        CancellationToken cancellation)
    {
        await cluster.RefreshOwnReadinessAsync(cancellation).ConfigureAwait(false);
        (IReadOnlyList<NodeDocument> nodes, string? next) = page.Cut(
            filter.Apply(ListKinds.Nodes, (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).Nodes, label: label),
            "nodes",
            node => node.Id.ToString("D10", CultureInfo.InvariantCulture));
        return TypedResults.Ok(new NodeList(nodes, next));
    }

    private static async Task<Ok<NodeDocument>> GetNodeAsync(
        [Description("The node's name.")] string name, HttpResponse response, ICluster cluster, CancellationToken cancellation)
    {
        await cluster.RefreshOwnReadinessAsync(cancellation).ConfigureAwait(false);
        return Tagged(await FindAsync(name, cluster, cancellation).ConfigureAwait(false), response);
    }

    /// <summary>A node with its version as ETag.</summary>
    public static Ok<NodeDocument> Tagged(NodeDocument node, HttpResponse response)
    {
        response.Headers.ETag = $"\"{node.Version}\"";
        return TypedResults.Ok(node);
    }

    private static async Task<Accepted<FenceOperationDocument>> FenceAsync(
        [Description("The node's name.")] string name,
        HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        NodeDocument node = await FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        string key = QueryValues.IdempotencyKey(request.Headers["Idempotency-Key"]);
        FenceRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.FenceRequest, """{"reason":"why it must be fenced","kind":"reboot"}""").ConfigureAwait(false);
        string reason = RequestBody.Required(body.Reason, "reason", LongestReason, "Give the reason for fencing the node: it is recorded in the ledger.");

        // A repetition is answered with its operation, whichever life has begun since. Only the state knows the keys; it compares lives too, if it is new enough.
        if (body.Incarnation is { } meant && meant != node.Incarnation
            && (key.Length == 0 || meant == 0 || (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).FeatureLevel < FeatureLevels.Preconditions))
        {
            throw Problems.AnotherLife(node, meant);
        }

        bool insists = body.Force ?? Settings.OlderCallers.InsistsOnFence(request.Headers);
        if (!insists && node.FenceLevels.Count == 0)
        {
            // This node's own file need not list the devices that its peers have for it.
            await cluster.RefreshOwnReadinessAsync(cancellation).ConfigureAwait(false);
            node = await FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        }

        var command = new Command
        {
            FenceOpen = new FenceOpen
            {
                Node = node.Id,
                Kind = DocumentMap.Of(body.Kind ?? FenceKind.Reboot),
                Reason = reason,
                Requester = RequestBody.Requester(body.Who),
                Cause = FenceCause.Operator,
                IdempotencyKey = key,
                TolerateSinceIndex = body.TolerateSince ?? 0,
                Incarnation = body.Incarnation ?? 0,
                OnlyIfItCanWork = !insists,
                HasNoDevice = !insists && node.FenceLevels.Count == 0,
            },
        };
        return await OpenAsync($"Fencing {node.Name}", command, writer, cancellation).ConfigureAwait(false);
    }

    /// <summary>Has a fence operation opened, or finds the one that is under way or was named by the same key.</summary>
    /// <exception cref="ProblemException">It was refused.</exception>
    public static async Task<Accepted<FenceOperationDocument>> OpenAsync(string what, Command command, ClusterWriter writer, CancellationToken cancellation)
    {
        CommandOutcome outcome = await writer.SubmitAsync(what, command, cancellation).ConfigureAwait(false);
        FenceOperationDocument operation = await writer.After.ReadOperationAsync(outcome.Id, cancellation).ConfigureAwait(false)
            ?? throw Problems.UnknownOperation(OperationProjection.Url(outcome.Id));
        return TypedResults.Accepted(operation.Url, operation);
    }

    private static async Task<Ok<NodeDocument>> ConfirmAsync(
        [Description("The node's name.")] string name,
        HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        NodeDocument node = await FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        ConfirmFencedRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.ConfirmFencedRequest, $$"""{"who":"your name","note":"how you know","node":"{{node.Name}}"}""").ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        string note = RequestBody.Optional(body.Note, "note", LongestReason);
        if (body.Node != node.Name)
        {
            throw Problems.InvalidBody(
                $"'node' must repeat the node's name, '{node.Name}', as a confirmation. Nothing was done. "
                + $"Make sure that {node.Name} is off, then send it.");
        }

        // The life that the caller saw, or else the one that is the newest now: never one that begins while the command is on its way.
        ulong incarnation = body.Incarnation ?? node.Incarnation;
        string what = $"Confirming that {node.Name} is stopped";
        if (await cluster.ConfirmPeerAsync(node, incarnation, who, note, writer.IsDry, cancellation).ConfigureAwait(false) is { } answer)
        {
            string? remedy = answer.Length > 0 ? NoQuorumAdvice.RemedyIn(await cluster.ReadAsync(cancellation).ConfigureAwait(false)) : null;
            return TypedResults.Ok(
                answer.Length > 0 ? throw Problems.WordNotTaken(what, answer, remedy)
                : writer.IsDry ? AsConfirmed(node, who)
                : await writer.ConfirmedAsync(what, node, _ => false, cancellation).ConfigureAwait(false));
        }

        var command = new Command
        {
            FenceConfirm = new FenceConfirm
            {
                Node = node.Id,
                Incarnation = incarnation,
                Who = who,
                Note = note,
                Whence = request.HttpContext.Connection.RemoteIpAddress?.ToString() ?? CallerReader.Anybody(request.HttpContext).Origin,
            },
        };
        await writer.SubmitAsync(what, command, cancellation).ConfigureAwait(false);

        // For a suspect node the confirmation takes effect only when the leader declares it down, and a return voids it.
        NodeDocument after = await FindAsync(name, writer.After, cancellation).ConfigureAwait(false);
        return TypedResults.Ok(
            after.State != NodeState.Up || after.Incarnation != incarnation ? after
            : writer.IsDry ? AsConfirmed(after, who)
            : await writer.ConfirmedAsync(what, after, now => now.Suspect is null, cancellation).ConfigureAwait(false));
    }

    private static NodeDocument AsConfirmed(NodeDocument node, string who) =>
        node with { State = NodeState.Fenced, Suspect = null, Evidence = Contract.Evidence.ConfirmedByHuman, ConfirmedBy = who };

    /// <exception cref="ProblemException">There is none of that name.</exception>
    public static async Task<NodeDocument> FindAsync(string name, ICluster cluster, CancellationToken cancellation)
    {
        IReadOnlyList<NodeDocument> nodes = (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).Nodes;
        return nodes.FirstOrDefault(node => node.Name == name) ?? throw Problems.UnknownNode(name, nodes);
    }
}
