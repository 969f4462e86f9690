using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;
using GroupWaitKinds = Cluster.Membership.GroupWaitKinds;

namespace Cluster.Api.Cli.Output;

/// <summary>The groups, and one group.</summary>
internal static class GroupsScreen
{
    public static void Write(IAnsiConsole console, IReadOnlyList<GroupDocument> groups, bool isBrief)
    {
        WriteTable(console, groups, isBrief);
        foreach (GroupDocument group in groups)
        {
            WriteStall(console, group);
        }
    }

    public static void WriteTable(IAnsiConsole console, IReadOnlyList<GroupDocument> groups, bool isBrief)
    {
        Table table = Screen.NewTable("group", "state", "generation", "members", "waits for");
        foreach (GroupDocument group in groups)
        {
            string[] members = [.. group.Members.Select(member => member.Node)];
            table.AddRow(
                Screen.Text(group.Name),
                group.Stall is { } stall
                    ? $"[red]stalled ({Words.Of(stall.Cause)})[/]"
                    : WaitsForQuorum(group) ? $"[yellow]{State(group)}[/]"
                    : Screen.Coloured(Words.Of(group.State), group.State == GroupState.Ready && group.WaitsFor.Count == 0, group.State == GroupState.Stopped),
                Number(group.Generation),
                Screen.Text(isBrief ? LargeCluster.Few(members) : string.Join(' ', members)),
                group.WaitsFor.Count == 0 ? "-" : Screen.Text(isBrief && group.WaitsFor.Count > 1
                    ? $"{group.WaitsFor[0]} and {group.WaitsFor.Count - 1} more"
                    : string.Join(", ", group.WaitsFor)));
        }

        console.Write(table);
    }

    public static void Write(IAnsiConsole console, GroupDocument group)
    {
        string[] lines =
        [
            $"group {group.Name}: {State(group)}, generation {Number(group.Generation)}",
            .. group.Kind is null ? [] : new[] { $"  kind: {group.Kind}" },
            .. group.KernelLockSpace is null ? [] : new[] { $"  kernel lock space: {group.KernelLockSpace}" },
            $"  evidence required for a departed member's node: at least {Words.Of(group.RequiredEvidence)}",
            string.Create(
                CultureInfo.InvariantCulture,
                $"  a member may take {group.AckDeadlineMs} ms to acknowledge; then {(group.LateMember == "fence" ? "its node is fenced" : "it is expelled")}"),
            .. group.WaitsFor.Select(each => $"  waits for {each}"),
        ];
        foreach (string line in lines)
        {
            console.MarkupLine(Screen.Text(line));
        }

        Screen.Table(
            console,
            ["slot", "member", "node", "acknowledged", "endpoint"],
            [
                .. group.Members.Select(member => new[]
                {
                    member.Slot.ToString(CultureInfo.InvariantCulture), Number(member.Member), member.Node,
                    member.Acknowledged == group.Generation ? "yes" : "no", member.Endpoint,
                }),
                .. group.Departed.Select(gone => new[]
                {
                    gone.Slot.ToString(CultureInfo.InvariantCulture), Number(gone.Member), gone.Node, gone.Clean ? "departed, clean" : "departed, not proven stopped", "",
                }),
            ]);
        WriteStall(console, group);
    }

    private static void WriteStall(IAnsiConsole console, GroupDocument group)
    {
        if (group.Stall is { } stall)
        {
            console.WriteLine();
            console.MarkupLine($"[yellow]{Screen.Text($"group {group.Name} is stalled: {stall.Detail}")}[/]");
            console.MarkupLine($"  → {Screen.Text(stall.Remedy)}");
        }
    }

    private static string State(GroupDocument group) =>
        WaitsForQuorum(group) ? $"unknown (last known: {Words.Of(group.State)})" : Words.Of(group.State);

    private static string Number(ulong number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>A daemon of 0.7.0 or earlier sends the text alone.</summary>
    internal static bool WaitsForQuorum(GroupDocument group) =>
        group.Waits?.Any(wait => wait.Kind == GroupWaitKinds.Quorum) ?? group.WaitsFor.Contains("quorum");
}
