using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Whether nodes could be fenced, probing devices at once, and what the plug-ins take.</summary>
internal static class FencePathEndpoints
{
    public static void MapFencePaths(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/fencing/agents", ListAgentsAsync)
            .WithName("listFenceAgents").WithTags("fencing")
            .WithSummary("The fencing plug-ins")
            .WithDescription("The plug-ins of the answering node's daemon, each with its device parameters.");
        routes.MapGet("/v1/fencing/agents/{agent}", GetAgentAsync)
            .WithName("getFenceAgent").WithTags("fencing")

            // The daemon runs the program that is named, with its own rights: whoever may name one could as well configure it for a device.
            .Takes(ApiRole.Viewer, adminWhen: request => Word((string)request.RouteValues["agent"]!).Contains(':', StringComparison.Ordinal))
            .WithSummary("Parameters and capabilities of a fencing plug-in, or of one of its programs")
            .WithDescription("E.g. ipmi, or exec:fence_apc, which runs the program to query it and therefore requires the admin role. Encode a slash in the name as %2F. No device is contacted.")
            .AnswersProblems(ProblemKinds.UnknownAgent);
        routes.MapGet("/v1/fencing/readiness", ReadinessAsync)
            .WithName("getFenceReadiness").WithTags("fencing")
            .WithSummary("Whether each node could be fenced now")
            .WithDescription("Based on the members' continuous probes. Includes every path from each of its probers, and when a drill last proved each level.");
        routes.MapPost("/v1/fencing/devices/{name}/probe", ProbeAsync)
            .WithName("probeFenceDevice").WithTags("fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Probe a device now, from this node")
            .WithDescription("Checks reachability, credentials, privilege and identity, without affecting any target.")
            .AnswersProblems(ProblemKinds.UnknownDevice);
        routes.MapGet("/v1/fencing/devices/{name}/targets", TargetsAsync)
            .WithName("listFenceDeviceTargets").WithTags("fencing")
            .Takes(ApiRole.Operator)
            .WithSummary("Query a device for its targets, from this node")
            .WithDescription("Only for agents that can list targets. The daemon logs in to the device, as for a probe.")
            .AnswersProblems(ProblemKinds.UnknownDevice, ProblemKinds.DeviceTrouble);
    }

    private static async Task<Ok<FenceAgentList>> ListAgentsAsync(FenceEngine engine, CancellationToken cancellation)
    {
        var agents = new List<FenceAgentDocument>();
        foreach (string word in engine.Registry.Words)
        {
            agents.Add(DeviceDocuments.Of(await engine.Registry.DescribeAsync(word, cancellation).ConfigureAwait(false)));
        }

        return TypedResults.Ok(new FenceAgentList(agents));
    }

    private static async Task<Ok<FenceAgentDocument>> GetAgentAsync(
        [Description("The plug-in's name, optionally with one of its programs.")] string agent, FenceEngine engine, CancellationToken cancellation)
    {
        string word = Word(agent);
        try
        {
            return TypedResults.Ok(DeviceDocuments.Of(await engine.Registry.DescribeAsync(word, cancellation).ConfigureAwait(false)));
        }
        catch (FenceConfigurationException error)
        {
            throw Problems.UnknownAgent(word, error.Message, engine.Registry.Words);
        }
    }

    /// <summary>The web server leaves %2F as it is.</summary>
    private static string Word(string agent) => Uri.UnescapeDataString(agent);

    private static async Task<Ok<FenceReadinessList>> ReadinessAsync(
        ICluster cluster, FenceEngine engine, [AsParameters] FilterQuery filter, CancellationToken cancellation)
    {
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        FenceReadinessDocument? fromPeers = await cluster.RefreshOwnReadinessAsync(cancellation).ConfigureAwait(false);
        DrillsView drills = await cluster.ReadDrillsAsync(cancellation).ConfigureAwait(false);
        FenceReadinessList all = ReadinessAdvice.Qualify(
            view.Targets.Select(target => DrillReadiness.Add(WithRemedy(Of(target, view, engine)), target, drills, engine)),
            await cluster.ReadAsync(cancellation).ConfigureAwait(false),
            fromPeers);
        return TypedResults.Ok(new FenceReadinessList([.. filter.Apply(ListKinds.Readiness, all.Nodes)]));
    }

    /// <summary>No device needs repair here: a setting is missing, so the overview names it.</summary>
    private static FenceReadinessDocument WithRemedy(FenceReadinessDocument node) =>
        node.Because is not null
        && node.Paths.FirstOrDefault(path => path.Failure == FenceDriver.Word(FenceFailure.Unbound)
            || path.Failure == FenceDriver.Word(FenceFailure.NotEnforced)
            || path.Failure == FenceDriver.Word(FenceFailure.OnlyCutsOff)) is { } found
            ? node with { Because = $"{node.Because}. {found.Detail}" }
            : node;

    private static FenceReadinessDocument Of(KnownTarget target, FencingView view, FenceEngine engine)
    {
        if (target.IsOfCluster)
        {
            return new FenceReadinessDocument(
                target.Node.Name,
                FencingProjection.Of(target.Readiness),
                DocumentMap.Optional(target.Because),
                [.. target.Paths.Select(path => DeviceDocuments.Of(path, target.Node.Name))]);
        }

        FencePathDocument[] own = DeviceDocuments.FilePaths(engine, target.Node.Name, view.Self);
        (Membership.Protocol.Readiness readiness, string because) =
            FileReadiness.Of(engine, target.Node.Name, view.Self)
            ?? (engine.FileDevices.Levels(target.Node.Name).Count > 0
                ? ClusterProjection.NotProbed
                : new(target.Readiness, target.Because));
        return new FenceReadinessDocument(target.Node.Name, FencingProjection.Of(readiness), DocumentMap.Optional(because), own);
    }

    private static async Task<Ok<FenceProbeDocument>> ProbeAsync(
        [Description("The device's name.")] string name,
        ICluster cluster,
        FenceEngine engine,
        ClusterWriter writer,
        [Description("Probe only the path to this node. Default: all nodes that the device is used for.")] string? target,
        CancellationToken cancellation)
    {
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        engine.Know(view);
        FenceDeviceDocument device = FenceDeviceEndpoints.Find(name, view, engine);
        if (target is not null && view.FindTarget(target) is null)
        {
            throw Problems.InvalidParameter($"target={Problems.Shown(target)} is not a node. The nodes are {string.Join(", ", view.Targets.Select(each => each.Node.Name))}.");
        }

        PathProber prober = device.Source == FenceDeviceSource.Cluster ? engine.ClusterPaths : engine.FilePaths;
        var found = new List<FencePathDocument>();
        foreach (string node in target is null ? device.UsedFor : [target])
        {
            // What a probe finds is told to the whole cluster: a dry run repeats what was found before.
            PathFinding? latest = writer.IsDry
                ? prober.Findings.FirstOrDefault(each => each.Path.Device == name && each.Path.Target == node)
                : await prober.ProbeAsync(name, node, cancellation).ConfigureAwait(false);
            if (latest is { } finding)
            {
                found.Add(DeviceDocuments.Of(finding, view.Self));
            }
        }

        return TypedResults.Ok(new FenceProbeDocument(name, found));
    }

    private static async Task<Ok<FenceTargetListDocument>> TargetsAsync(
        [Description("The device's name.")] string name, ICluster cluster, FenceEngine engine, CancellationToken cancellation)
    {
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        engine.Know(view);
        FenceDeviceDocument device = FenceDeviceEndpoints.Find(name, view, engine);
        PathProber prober = device.Source == FenceDeviceSource.Cluster ? engine.ClusterPaths : engine.FilePaths;
        FenceTargetList? list = await prober.ListAsync(name, cancellation).ConfigureAwait(false);
        if (list is not { Failure: FenceFailure.None })
        {
            throw Problems.DeviceTrouble(name, list?.Detail ?? "It is busy with another action. Retry later.");
        }

        FenceNode[] nodes = [.. view.Targets.Select(target => target.Node)];
        return TypedResults.Ok(new FenceTargetListDocument(
            name,
            [
                .. list.Targets.Select(target => new FenceListedTarget(
                    target.Plug,
                    DocumentMap.Optional(target.Alias),
                    target.Candidates(nodes.Select(node => node.Name)) is [string only] ? only : null,
                    DeviceDocuments.On(target.Power))),
            ]));
    }
}
