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

    /// <summary>A node's fence levels, in markup. Before the log is replayed, the cluster's devices are unknown.</summary>
    public static string Levels(NodeDocument node) => node.FenceLevels.Count > 0 ? string.Join(' ', node.FenceLevels)
        : node is { Stale: true, State: NodeState.Absent } ? "-"
        : "[yellow]none[/]";

    public static string Heard(NodeDocument node) => node.Contact switch
    {
        null => "-",
        { Kind: ContactKind.Self } => "this node",
        { Kind: ContactKind.ViaLeader } => "via leader",
        { Kind: ContactKind.Direct } contact => $"for {Duration(contact.ForMs ?? 0)}",
        { ForMs: { } ms } => $"silent for {Duration(ms)}",
        _ => "not heard",
    };

    private static string Duration(long ms) => ms switch
    {
        < 10_000 => string.Create(CultureInfo.InvariantCulture, $"{ms / 1000.0:0.0} s"),
        < 120_000 => $"{ms / 1000} s",
        < 7_200_000 => $"{ms / 60_000} min",
        < 172_800_000 => $"{ms / 3_600_000} h",
        _ => $"{ms / 86_400_000} days",
    };
}
