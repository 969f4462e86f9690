using System.Text.Json;
using Cluster.Api.Contract;

namespace Cluster.Api.Planning;

/// <summary>The lists that grow with the cluster.</summary>
public static class ListKinds
{
    public static ListKind<NodeDocument> Nodes { get; } = new(
        "nodes",
        ["down", "suspect", "fenced", "absent", "left", "up"],
        node => node.Name,
        node => node.Suspect is null ? Word(node.State) : "suspect",
        HasProblem,
        node => [node.Name])
    {
        LabelsOf = node => node.Labels,
    };

    public static ListKind<FenceReadinessDocument> Readiness { get; } = new(
        "nodes",
        ["not-ready", "degraded", "unknown", "ready"],
        node => node.Node,
        node => Word(node.Readiness),
        node => node.Readiness != FenceReadiness.Ready || node.LastDrill?.State == FenceDrillState.Failed,
        node => [node.Node]);

    public static ListKind<GroupDocument> Groups { get; } = new(
        "groups",
        ["stalled", "stopped", "starting", "ready", "empty"],
        group => group.Name,
        group => group.Stall is null ? Word(group.State) : "stalled",
        group => group.Stall is not null || group.WaitsFor.Count > 0 || group.State is GroupState.Stopped or GroupState.Starting,
        group => group.Members.Select(member => member.Node).Concat(group.Departed.Select(member => member.Node)));

    public static ListKind<FenceDeviceDocument> Devices { get; } = new(
        "devices",
        ["unusable", "failing", "disabled", "unused", "in-use"],
        device => device.Name,
        StateOf,
        device => StateOf(device) is "unusable" or "failing" or "disabled",
        device => device.UsedFor);

    private static string StateOf(FenceDeviceDocument device) => device switch
    {
        { Device.Disabled: true } => "disabled",
        { Trouble: not null } => "unusable",
        { FailsFor.Count: > 0 } => "failing",
        { UsedFor.Count: 0 } => "unused",
        _ => "in-use",
    };

    private static bool HasProblem(NodeDocument node) => node switch
    {
        { PendingRelease: not null } or { RebootLoop: true } => true,
        { State: NodeState.Left } => node.Voting,
        { State: not NodeState.Up } or { Suspect: not null } or { AwaitsUnfencing: true } or { RestartGraceMs: not null } => true,

        // A node without quorum is not expected to hear the learners.
        { Contact.Kind: ContactKind.None } => node.Voting || !node.Stale,
        _ => node.Readiness is FenceReadiness.NotReady or FenceReadiness.Degraded,
    };

    private static string Word<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
