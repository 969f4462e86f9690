using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;
using ServiceNames = Cluster.Membership.ServiceNames;

namespace Cluster.Api.Cli.Output;

/// <summary>The status on one screen: quorum, nodes, open fence operations, groups, and what to do.</summary>
internal static class StatusScreen
{
    private const int MaxRows = 10;

    /// <summary>A large cluster is summarized, unless <paramref name="inFull"/> is set.</summary>
    public static void Write(IAnsiConsole console, ClusterDocument cluster, bool inFull = false)
    {
        Head(console, cluster);
        if (cluster.IsLarge() && !inFull)
        {
            Summary(console, cluster);
        }
        else
        {
            Body(console, cluster, cluster, isBrief: false);
        }
    }

    /// <summary>The verdict on the whole cluster, and all of the part that a filter has left.</summary>
    public static void WritePart(IAnsiConsole console, ClusterDocument cluster, ClusterDocument part)
    {
        Head(console, cluster);
        console.WriteLine($"the filter selects {part.Nodes.Count} of {cluster.Nodes.Count} nodes "
            + $"and {part.Attention.Count} of {cluster.Attention.Count} problems");
        console.WriteLine();
        Body(console, cluster, part, cluster.IsLarge());
    }

    private static void Body(IAnsiConsole console, ClusterDocument cluster, ClusterDocument part, bool isBrief)
    {
        Nodes(console, cluster, part.Nodes);
        Operations(console, part);
        Groups(console, part, isBrief);
        Attention(console, part.Attention);
    }

    private static void Summary(IAnsiConsole console, ClusterDocument cluster)
    {
        GroupDocument[] groups = [.. ListKinds.Groups.WorstFirst(ShownGroups(cluster))];
        NodeDocument[] up = [.. cluster.Nodes.Where(node => node is { State: NodeState.Up, Arbiter: false })];
        IReadOnlyList<FenceOperationDocument> open = cluster.OpenFenceOperations;
        Counts("nodes", cluster.Nodes.Count, ListKinds.Nodes.Tally(cluster.Nodes));
        Counts("fencing of nodes that are up", up.Length, Tally(up.OrderByDescending(node => node.Readiness).Select(
            node => node.ReadinessCause == AttentionCauses.NoFenceDevice ? "without a device" : Words.Of(node.Readiness))));
        Counts("fence operations", open.Count, Tally(open.Select(each => each.Held is null ? Words.Of(each.Phase) : "held")));
        Counts("groups", groups.Length, ListKinds.Groups.Tally(groups));

        IReadOnlyList<AttentionDocument> problems = AttentionSummary.Of(cluster.Attention);
        Attention(console, [.. problems.Take(MaxRows)]);
        More(problems.Count - MaxRows, "problems", "status --all");

        // The nodes that stand for a problem come first, so that one kind of problem does not fill the table.
        HashSet<string> named = [.. problems.Select(item => item.Subject)];
        NodeDocument[] nodes =
        [
            .. ListKinds.Nodes.WorstFirst(cluster.Nodes)
                .Where(node => named.Contains(node.Name) || ListKinds.Nodes.HasProblem(node)
                    || node.Voting || node.Draining || node.Maintenance)
                .OrderByDescending(node => named.Contains(node.Name))
                .Take(MaxRows),
        ];
        console.WriteLine();
        Nodes(console, cluster, ListKinds.Nodes.WorstFirst(nodes));
        More(cluster.Nodes.Count - nodes.Length, "nodes", "status --match PATTERN, or clusterctl nodes --problems");
        Groups(console, cluster with { Groups = [.. groups.Take(MaxRows)] }, isBrief: true);
        More(groups.Length - MaxRows, "groups", "groups");

        void Counts(string what, int count, string tally)
        {
            if (count > 0)
            {
                console.MarkupLine($"[bold]{what}[/] ({count}){(cluster.Quorum.Stale ? ", last known" : "")}: {tally}");
            }
        }

        void More(int count, string what, string command)
        {
            if (count > 0)
            {
                console.WriteLine($"{what} not shown: {count}; see clusterctl {command}");
            }
        }

        static string Tally(IEnumerable<string> words) =>
            string.Join(", ", words.CountBy(word => word).Select(each => $"{each.Value} {each.Key}"));
    }

    private static void Head(IAnsiConsole console, ClusterDocument cluster)
    {
        NodeDocument? unknown = cluster.Nodes.FirstOrDefault(
            node => node is { State: NodeState.Up, Arbiter: false, Readiness: FenceReadiness.Unknown, FenceLevels.Count: > 0 });
        string health = !cluster.Healthy ? "[red]needs attention[/]"
            : unknown is null ? "[green]healthy[/]"
            : $"[yellow]no known problem, but fencing of {Screen.Text(unknown.Name)} is unknown[/]";
        console.MarkupLine($"[bold]{Screen.Text(cluster.Cluster)}[/]: {health}, as {Screen.Text(cluster.AnsweredBy)} sees it; engine {Words.Of(cluster.Engine)}");
        console.MarkupLine(string.Create(CultureInfo.InvariantCulture, $"{QuorumScreen.Line(cluster.Quorum)}; epoch {cluster.Epoch}"));
        HealthScreen.WriteAge(console, cluster.Quorum);
        HealthScreen.WriteMaintenance(console, cluster);
        string[] down =
        [
            .. from item in cluster.Attention
               where item is { Severity: AttentionSeverity.Serious, Stale: false }
               where item.Cause is AttentionCauses.ServiceFailed or AttentionCauses.ServiceWaiting
               select item.Subject,
        ];
        if (down.Length > 0)
        {
            console.MarkupLine($"[red]services that are down or waiting: {Screen.Text(LargeCluster.Few(down))}[/]");
        }

        if (UpgradeProgress.Pending(cluster) is { } upgrade)
        {
            console.WriteLine(UpgradeText.Of(upgrade));
        }

        if (cluster.Watchdog is { } watchdog)
        {
            console.MarkupLine(WatchdogLine(cluster.AnsweredBy, watchdog));
        }

        console.WriteLine();
    }

    private static string WatchdogLine(string node, WatchdogDocument watchdog)
    {
        string pills = watchdog.PillDevices is { } devices ? string.Create(CultureInfo.InvariantCulture, $"; {watchdog.PillDevicesRead} of {devices} poison-pill devices read") : "";
        string left = string.Create(CultureInfo.InvariantCulture, $"{watchdog.MarginMs / 1000.0:0.0} s");
        return watchdog.Petted
            ? Screen.Text($"watchdog of {node}: {watchdog.Identity}, petted ({Words.Of(watchdog.Verdict)}), {left} left{pills}")
            : $"[red]{Screen.Text($"watchdog of {node}: {watchdog.Identity}, NOT petted ({Words.Of(watchdog.Verdict)}): the machine is reset in {left}{pills}")}[/]";
    }

    private static void Nodes(IAnsiConsole console, ClusterDocument cluster, IEnumerable<NodeDocument> nodes)
    {
        Table table = Screen.NewTable("node", "state", "incarnation", "evidence", "fence levels", "could be fenced", "since (UTC)", "heard", "");
        foreach (NodeDocument node in nodes)
        {
            table.AddRow(
                Screen.Text(node.Name),
                HealthScreen.State(node),
                node.Incarnation == 0 ? "-" : node.Incarnation.ToString(CultureInfo.InvariantCulture),
                node.Evidence == Evidence.None ? "-" : Words.Of(node.Evidence),
                HealthScreen.Levels(node),
                node.Arbiter ? "-"
                    : node.ReadinessCause == AttentionCauses.NoFenceDevice ? "[yellow]no device[/]"
                    : Screen.Coloured(Words.Of(node.Readiness), node.Readiness == FenceReadiness.Ready, node.Readiness == FenceReadiness.NotReady),
                node.ChangedAt is { } at ? at.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) : "-",
                HealthScreen.Heard(node),
                Screen.Text(HealthScreen.Remarks(node, cluster.Groups)));
        }

        console.Write(table);
    }

    private static void Operations(IAnsiConsole console, ClusterDocument cluster)
    {
        foreach (FenceOperationDocument operation in cluster.OpenFenceOperations)
        {
            console.WriteLine();
            console.MarkupLine(string.Create(
                CultureInfo.InvariantCulture,
                $"[bold]fence operation {operation.Id}[/]: {Words.Of(operation.Kind)} {Screen.Text(operation.Node)}, {Words.Of(operation.Phase)}, "
                + $"asked by {Screen.Text(operation.Requester)}: {Screen.Text(operation.Reason)}"));
            if (operation.Held is { } held)
            {
                console.MarkupLine($"  [yellow]held back ({Words.Of(held)}): {Screen.Text(held.Detail)}[/]");
            }

            if (operation.Attempts.Count > 0)
            {
                console.MarkupLine($"  {Screen.Text(Words.Attempt(operation.Attempts[^1]))}");
            }
        }
    }

    private static void Groups(IAnsiConsole console, ClusterDocument cluster, bool isBrief)
    {
        if (cluster.Services is { } services)
        {
            console.WriteLine();
            Supervision.ServiceCommand.WriteTable(console, services, cluster.Quorum.Stale);
        }

        GroupDocument[] groups = [.. ShownGroups(cluster)];
        if (groups.Length == 0)
        {
            return;
        }

        console.WriteLine();
        GroupsScreen.WriteTable(console, groups, isBrief);
    }

    /// <summary>The groups that services use internally are shown only when they are a problem themselves.</summary>
    private static IEnumerable<GroupDocument> ShownGroups(ClusterDocument cluster) => cluster.Groups
        .Where(group => group.State != GroupState.Empty)
        .Where(group => !ServiceNames.IsOwnGroup(group.Name) || cluster.Attention.Any(item => item.Subject == group.Name));

    private static void Attention(IAnsiConsole console, IReadOnlyList<AttentionDocument> items)
    {
        if (items.Count == 0)
        {
            return;
        }

        console.WriteLine();
        console.MarkupLine("[bold]What to do[/]");
        foreach (AttentionDocument each in items)
        {
            console.MarkupLine(HealthScreen.Problem(each));

            // This command is long and must be copied, so it starts a line and is not wrapped in the middle.
            string remedy = Screen.Text(each.Remedy).Replace(" clusterctl recover", "\n      clusterctl recover", StringComparison.Ordinal);
            console.MarkupLine($"    → {remedy}");
        }
    }
}
