using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Holding the feature level, so that an upgrade can be taken back.</summary>
internal static class UpgradeEndpoints
{
    public static void MapUpgrade(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/upgrade/hold", HoldAsync)
            .WithName("holdUpgrade").WithTags("cluster")
            .Takes(ApiRole.Admin)
            .WithSummary("Keep the feature level from rising")
            .WithDescription("Until the upgrade is finalized, every node can go back to a release that supports the present "
                + "level. The hold is stored as the label upgrade-hold on the voters, and GET /v1/cluster shows it as 'upgrade'.")
            .Accepts<UpgradeRequest>("application/json")
            .Submits(ProblemKinds.Conflict);
        routes.MapPost("/v1/upgrade/finalize", FinalizeAsync)
            .WithName("finalizeUpgrade").WithTags("cluster")
            .Takes(ApiRole.Admin)
            .WithSummary("End the hold, and let the feature level rise")
            .WithDescription("The level rises to 'targetLevel' shortly afterwards, and no node can go back then. The request is "
                + "refused while a node is not upgraded, even one that is away.")
            .Accepts<UpgradeRequest>("application/json")
            .Submits(ProblemKinds.Conflict);
    }

    /// <exception cref="ProblemException">Removing the node would end the hold.</exception>
    public static void RequireHoldWithout(NodeDocument node, ClusterDocument cluster)
    {
        if (UpgradeProgress.HasHold(node) && !cluster.Nodes.Any(other => other.Id != node.Id && UpgradeProgress.HasHold(other)))
        {
            throw new ProblemException(
                ProblemKinds.WrongState,
                $"Removing {node.Name} would finalize the upgrade, because no other node has the label {NodeLabels.UpgradeHold}. "
                    + "Nothing was done. First run 'clusterctl upgrade hold' again, or 'clusterctl upgrade finalize'.");
        }
    }

    private static async Task<Ok<UpgradeDocument>> HoldAsync(
        HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        const string What = "Holding the feature level";
        (string who, ClusterDocument now) = await BeginAsync(What, request, writer, cancellation).ConfigureAwait(false);

        // One node would do. With several, the hold outlasts a change of labels through a daemon that does not know it.
        foreach (NodeDocument node in now.Nodes.Where(
            node => (node.Voting || node.Name == now.AnsweredBy) && !UpgradeProgress.HasHold(node)))
        {
            await writer.SubmitAsync(What, Relabel(node, who, holds: true), cancellation).ConfigureAwait(false);
        }

        return TypedResults.Ok(UpgradeProgress.Of(await writer.After.ReadAsync(cancellation).ConfigureAwait(false)));
    }

    private static async Task<Ok<UpgradeDocument>> FinalizeAsync(
        HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        const string What = "Finalizing the upgrade";
        (string who, ClusterDocument now) = await BeginAsync(What, request, writer, cancellation).ConfigureAwait(false);
        if (UpgradeProgress.Of(now) is { WaitsFor.Count: > 0 } upgrade)
        {
            throw new ProblemException(
                ProblemKinds.WrongState,
                $"{What} was refused: feature level {upgrade.TargetLevel} is not supported by {Advice.Few(upgrade.WaitsFor)}. "
                    + "Nothing was done. Upgrade and start each such node, or remove it.");
        }

        foreach (NodeDocument node in now.Nodes.Where(UpgradeProgress.HasHold))
        {
            await writer.SubmitAsync(What, Relabel(node, who, holds: false), cancellation).ConfigureAwait(false);
        }

        return TypedResults.Ok(UpgradeProgress.Of(await writer.After.ReadAsync(cancellation).ConfigureAwait(false)));
    }

    private static async Task<(string Who, ClusterDocument Now)> BeginAsync(
        string what, HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        UpgradeRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.UpgradeRequest, """{"who":"your name"}""").ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        writer.Deed = $"{what}, requested by {who}";
        await writer.CatchUpAsync(what, cancellation).ConfigureAwait(false);
        return (who, await writer.After.ReadAsync(cancellation).ConfigureAwait(false));
    }

    private static Command Relabel(NodeDocument node, string who, bool holds)
    {
        Dictionary<string, string> labels = new(node.Labels) { [NodeLabels.UpgradeHold] = who };
        if (!holds)
        {
            labels.Remove(NodeLabels.UpgradeHold);
        }

        NodeConfigure change = new() { Node = node.Id, Who = who, SetLabels = true, BasedOn = NodeTag.Parse(node.Version) };
        change.Labels.AddRange(NodeChangeEndpoints.Labels(labels));
        return new Command { NodeConfigure = change };
    }
}
