using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Starting and following fencing drills.</summary>
internal static class FenceDrillEndpoints
{
    private const int MaxReasonLength = 400;
    private const int MaxLevel = 9;
    private const int MaxTimeoutSeconds = 86_400;
    private const int DefaultDrainSeconds = 120;
    private const int DefaultBootSeconds = 900;

    public static void MapFenceDrills(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/nodes/{name}/fence-drill", StartAsync)
            .WithName("startFenceDrill").WithTags("nodes", "fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Prove a fencing level by rebooting the node through it")
            .WithDescription("Drains the node, fences it through one level, checks that no other node fell silent and that it "
                + "came back on a new boot, and records the date. Refused if the cluster can't spare the node. Returns when the "
                + "drill has started; follow it at the Location, on any node.")
            .Accepts<FenceDrillRequest>("application/json")
            .Submits(
                ProblemKinds.UnknownNode,
                ProblemKinds.UnknownOperation,
                ProblemKinds.WouldLoseQuorum,
                ProblemKinds.Stale,
                ProblemKinds.Conflict,
                ProblemKinds.IdempotencyKeyReused)
            .WithMetadata(new RequestHeaderMetadata(
                "Idempotency-Key", "1 to 128 visible ASCII characters that identify this request, preferably a new UUID."));
        routes.MapGet("/v1/fencing/drills/{id}", GetAsync)
            .WithName("getFenceDrill").WithTags("fencing")
            .WithSummary("One fencing drill")
            .WithDescription("Its phase and steps, and a failure's cause and remedy. Each node's last 8 drills are kept.")
            .AnswersProblems(ProblemKinds.UnknownOperation);
    }

    private static async Task<Accepted<FenceDrillDocument>> StartAsync(
        [Description("The node's name.")] string name,
        HttpRequest request,
        ICluster cluster,
        FenceEngine engine,
        ClusterWriter writer,
        CancellationToken cancellation)
    {
        NodeDocument node = await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        string key = QueryValues.IdempotencyKey(request.Headers["Idempotency-Key"]);
        FenceDrillRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.FenceDrillRequest, """{"level":1}""")
            .ConfigureAwait(false);
        DrillOpen open = new()
        {
            Node = node.Id,
            Incarnation = body.Incarnation ?? 0,
            Level = Within(body.Level, "level", MaxLevel) ?? 0,
            Who = RequestBody.Requester(body.Who),
            Reason = RequestBody.Optional(body.Reason, "reason", MaxReasonLength),
            IdempotencyKey = key,
            DrainTimeoutMs = Milliseconds(body.DrainTimeoutSeconds, "drainTimeoutSeconds", DefaultDrainSeconds),
            BootTimeoutMs = Milliseconds(body.BootTimeoutSeconds, "bootTimeoutSeconds", DefaultBootSeconds),
            FileLevels = { await DrillReadiness.FileLevelsToDrillAsync(engine, node.Name, cancellation).ConfigureAwait(false) },
        };
        (writer.Who, writer.Node) = (open.Who, node.Name);
        CommandOutcome outcome = await writer
            .SubmitAsync($"A fencing drill of {node.Name}", new Command { DrillOpen = open }, cancellation).ConfigureAwait(false);
        FenceDrillDocument drill = await FindAsync(outcome.Id, writer.After, cancellation).ConfigureAwait(false)
            ?? throw Unknown($"{outcome.Id}");
        return TypedResults.Accepted(drill.Url, drill);
    }

    private static async Task<Ok<FenceDrillDocument>> GetAsync(
        [Description("The drill's id.")] string id, ICluster cluster, CancellationToken cancellation)
    {
        FenceDrillDocument? drill = QueryValues.TryOperation(id, out ulong number)
            ? await FindAsync(number, cluster, cancellation).ConfigureAwait(false)
            : null;
        return TypedResults.Ok(drill ?? throw Unknown(id));
    }

    private static async Task<FenceDrillDocument?> FindAsync(ulong id, ICluster cluster, CancellationToken cancellation) =>
        (await cluster.ReadDrillsAsync(cancellation).ConfigureAwait(false)).Drills.FirstOrDefault(drill => drill.Id == id);

    private static ProblemException Unknown(string id) => new(
        ProblemKinds.UnknownOperation,
        $"There is no drill '{Problems.Shown(id)}', or it is no longer retained. "
        + "GET /v1/fencing/readiness has each node's last drill.");

    private static uint Milliseconds(int? seconds, string name, int otherwise) =>
        (uint)(Within(seconds, name, MaxTimeoutSeconds) ?? otherwise) * 1000;

    private static int? Within(int? value, string name, int max) => value is null || (value >= 1 && value <= max)
        ? value
        : throw Problems.InvalidBody($"'{name}' is {value}. Write a number from 1 to {max}, or leave it out.");
}
