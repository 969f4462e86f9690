using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>The list of nodes, and one node.</summary>
internal static class NodesScreen
{
    public static void Write(IAnsiConsole console, IReadOnlyList<NodeDocument> nodes)
    {
        Table table = Screen.NewTable("id", "node", "state", "role", "addresses", "fence levels", "labels", "");
        foreach (NodeDocument node in nodes)
        {
            table.AddRow(
                Number(node.Id),
                Screen.Text(node.Name),
                HealthScreen.State(node),
                Part(node),
                Screen.Text(Join(node.Addresses)),
                HealthScreen.Levels(node),
                Screen.Text(Labels(node)),
                Screen.Text(HealthScreen.Remarks(node)));
        }

        console.Write(table);
    }

    public static void Write(IAnsiConsole console, NodeDocument node)
    {
        var rows = new List<(string What, string? Value)>
        {
            ("node", node.Name),
            ("id", Number(node.Id)),
            ("state", node.Stale ? "unknown" : HealthScreen.StateWord(node)),
            ("silent since", node.Suspect is { } suspicion ? Suspicion(suspicion) : null),
            ("heard", node.Contact is null ? null : HealthScreen.Heard(node)),
            ("role", Part(node)),
            ("addresses", Join(node.Addresses)),
            ("labels", Labels(node)),
            ("flags", HealthScreen.Remarks(node with { ConfirmedBy = null })),
            ("version", node.Version),
            ("incarnation", node.Incarnation > 0 ? Number(node.Incarnation) : node.Stale ? "unknown" : "never joined"),
            ("feature level", Number(node.FeatureLevel)),
            ("fence levels", node.FenceLevels.Count == 0 ? "none: only an operator's confirmation can prove it stopped" : string.Join(' ', node.FenceLevels)),
            ("self-fencing", node.SelfFencingMs is { } guard ? string.Create(CultureInfo.InvariantCulture, $"within {guard / 1000.0:0.###} s of the end of its lease, by its watchdog") : null),
            ("evidence", node.Evidence == Evidence.None ? null : Words.Of(node.Evidence)),
            ("down because", node.DownReason),
            ("confirmed by", node.ConfirmedBy),
            ("API", node.ApiUrl),
            ("since (UTC)", node.ChangedAt?.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)),
        };
        foreach (NearMissDocument miss in (node.NearMisses ?? []).Reverse())
        {
            rows.Add(("near miss", $"{Time(miss.At)}, {SilenceText.Of(miss)}"));
        }

        foreach ((string what, string? value) in rows.Where(row => !string.IsNullOrEmpty(row.Value)))
        {
            console.MarkupLine($"{what,-15}{Screen.Text(value!)}");
        }
    }

    /// <summary>A node in half a line, for answers.</summary>
    public static string Line(NodeDocument node)
    {
        string[] more = [Part(node), Join(node.Addresses), Labels(node), HealthScreen.Remarks(node)];
        return Words.Safe($"node {Number(node.Id)} {node.Name}: {string.Join("; ", more.Where(each => each.Length > 0))}");
    }

    private static string Suspicion(SuspicionDocument suspicion) => $"{Time(suspicion.Since)}; {suspicion.Allowance}: "
        + (suspicion.WaitMs is { } wait ? $"{SilenceText.Seconds(wait)} allowed" : "waited for until it is fenced or confirmed");

    private static string Time(DateTime utc) => utc.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private static string Part(NodeDocument node)
    {
        string part = node.Arbiter ? node.Voting ? "arbiter" : "arbiter, not voting yet" : node.Voting ? "voter" : "learner";
        return node.Votes == 1 ? part : string.Create(CultureInfo.InvariantCulture, $"{part}, {node.Votes} votes");
    }

    private static string Labels(NodeDocument node) => string.Join(' ', node.Labels.Select(label => $"{label.Key}={label.Value}"));

    private static string Join(IEnumerable<string> addresses) => string.Join(' ', addresses);

    private static string Number(ulong number) => number.ToString(CultureInfo.InvariantCulture);
}
