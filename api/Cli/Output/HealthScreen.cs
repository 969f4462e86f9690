using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>The daemon's judgement as all screens show it: what needs attention, who is heard, and what is stale.</summary>
internal static class HealthScreen
{
    /// <summary>For screens that show a part of the cluster, which may be fine while the rest is not.</summary>
    public static void WriteProblems(IAnsiConsole console, ClusterDocument cluster)
    {
        if (cluster.Healthy)
        {
            return;
        }

        console.WriteLine();
        console.MarkupLine("[bold]The cluster needs attention[/]; clusterctl status shows what to do");
        foreach (AttentionDocument each in cluster.IsLarge() ? AttentionSummary.Of(cluster.Attention) : cluster.Attention)
        {
            console.MarkupLine(Problem(each));
        }
    }

    /// <summary>An indented line, in markup.</summary>
    public static string Problem(AttentionDocument item) =>
        $"  {Screen.Coloured(Screen.Text(item.Problem), good: false, item.Severity == AttentionSeverity.Serious)}";

    /// <summary>Writes how old the replicated state is, unless it is current.</summary>
    public static void WriteAge(IAnsiConsole console, QuorumDocument quorum)
    {
        if (quorum.Stale || !quorum.Quorate)
        {
            string age = quorum.StaleMs is { } ms ? $"from {Duration(ms)} ago"
                : quorum.Stale ? "not confirmed since this daemon started"
                : "of unknown age";
            console.MarkupLine($"[yellow]last known state, {age}: it may have changed since[/]");
        }
    }

    /// <summary>A node's state, in markup.</summary>
    public static string State(NodeDocument node) => node.Stale
        ? "[yellow]unknown[/]"
        : Screen.Coloured(
            StateWord(node), node is { State: NodeState.Up or NodeState.Left, Suspect: null }, node.State == NodeState.Down);

    /// <summary>The API keeps a suspect node up, for programs. An operator must not read it so.</summary>
    public static string StateWord(NodeDocument node) => node.Suspect is null ? Words.Of(node.State) : "suspect";

    /// <summary>What goes with an unknown state; null if the state is known, or nothing is known of the node.</summary>
    public static string? LastKnown(NodeDocument node) =>
        node is { Stale: true, State: not NodeState.Absent } ? $"(last known: {StateWord(node)})" : null;

    /// <summary>What is special about a node, wherever it is shown. With the groups, also how far its drain has come.</summary>
    public static string Remarks(NodeDocument node, IEnumerable<GroupDocument>? groups = null) => string.Join(
        "; ",
        new[]
        {
            LastKnown(node),
            node.Leader ? "leader" : null,
            node.MaintenancePending == true ? "maintenance pending" : node.Maintenance ? "maintenance" : null,
            node.Draining ? Drain(node, groups) : null,
            node.LeftOff ? $"left off after a {(node.RebootLoop ? "reboot loop" : "recovery")}" : null,
            node is { RebootLoop: true, LeftOff: false } ? "in a reboot loop" : null,
            node.NearMisses is { } misses ? $"near misses: {misses.Count}" : null,
            node.State == NodeState.Up ? null : node.DownReason,
            node.ConfirmedBy is { } who ? $"confirmed by {who}" : null,
        }.OfType<string>());

    /// <summary>A node in maintenance is no problem, and its devices may be ready, so it is easily forgotten.</summary>
    public static void WriteMaintenance(IAnsiConsole console, ClusterDocument cluster)
    {
        if (cluster.Nodes.Where(node => node.Maintenance).Select(node => node.Name).ToArray() is [_, ..] names)
        {
            string few = Screen.Text(LargeCluster.Few(names));
            console.MarkupLine($"[yellow]in maintenance, and not fenced automatically: {few}[/]");
        }
    }

    /// <summary>A node's fence levels, in markup. Before the log is replayed, the cluster's devices are unknown.</summary>
    public static string Levels(NodeDocument node) => node.FenceLevels.Count > 0 ? string.Join(' ', node.FenceLevels)
        : node is { Stale: true, State: NodeState.Absent } ? "-"
        : "[yellow]none[/]";

    public static string Heard(NodeDocument node) => node.Contact switch
    {
        null => "-",
        { Kind: ContactKind.Self } => "this node",
        { Kind: ContactKind.ViaLeader } => "via leader",
        { Kind: ContactKind.Direct, ForMs: null or < 1000 } => "just now",
        { Kind: ContactKind.Direct } contact => $"for {Duration(contact.ForMs ?? 0)}",
        { ForMs: { } ms } => $"silent for {Duration(ms)}",
        _ => "not heard",
    };

    private static string Drain(NodeDocument node, IEnumerable<GroupDocument>? groups)
    {
        if (groups is null || node is not { State: NodeState.Up, Stale: false })
        {
            return "draining";
        }

        string[] there = Words.GroupsOn(node.Name, groups);
        string[] spaces = [.. there.Where(name => !Membership.ServiceNames.IsOwnGroup(name))];
        string?[] left =
        [
            spaces.Length > 0 ? $"lock managers still in {string.Join(", ", spaces)}" : null,
            spaces.Length < there.Length ? "services still stopping" : null,
        ];
        return there.Length == 0 ? "drained: may leave" : $"being drained: {string.Join(", ", left.OfType<string>())}";
    }

    private static string Duration(long ms) => ms switch
    {
        < 10_000 => string.Create(CultureInfo.InvariantCulture, $"{ms / 1000.0:0.0} s"),
        < 120_000 => $"{ms / 1000} s",
        < 7_200_000 => $"{ms / 60_000} min",
        < 172_800_000 => $"{ms / 3_600_000} h",
        _ => $"{ms / 86_400_000} days",
    };
}
