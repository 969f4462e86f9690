using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Locks.Inspection;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>Lock spaces, their resources, and who waits for whom.</summary>
internal static class LocksScreen
{
    public static void Write(IAnsiConsole console, IReadOnlyList<LockSpaceDocument> spaces)
    {
        Table table = Screen.NewTable("space", "state", "members", "held", "waiting", "resources", "waits for");
        foreach (LockSpaceDocument space in spaces)
        {
            LockMemberReport[] reports = [.. space.Members.Select(member => member.Report).OfType<LockMemberReport>()];
            table.AddRow(
                Screen.Text(space.Name),
                Screen.Coloured(Words.Of(space.State), space.State == GroupState.Ready && space.WaitsFor.Count == 0, space.State == GroupState.Stopped),
                Screen.Text(string.Join(' ', space.Members.Select(member => member.Node))),
                Number(reports.Sum(report => report.Held)),
                Number(reports.Sum(report => report.Waiting)),
                Number(reports.Sum(report => report.Mastered)),
                space.WaitsFor.Count == 0 ? "-" : Screen.Text(string.Join("; ", space.WaitsFor)));
        }

        console.Write(table);
        foreach (LockSpaceDocument space in spaces.Where(space => OmittedIn(space).Any()))
        {
            Line(console, $"The counts of {space.Name} are incomplete; see: clusterctl locks {space.Name}");
        }
    }

    public static void Write(IAnsiConsole console, LockSpaceDocument space)
    {
        Line(console, $"lock space {space.Name}: {Words.Of(space.State)}, generation {space.Generation.ToString(CultureInfo.InvariantCulture)}");
        foreach (string wait in space.WaitsFor)
        {
            Line(console, $"  waits for {wait}");
        }

        Screen.Table(
            console,
            ["node", "manager", "state", "lease", "held", "waiting", "masters", "locks", "contended", "moved in/out"],
            space.Members.Select(member => member.Report is { } report
                ? new[]
                {
                    member.Node, report.Manager, report.State, report.LeaseHeld ? "yes" : "no", Number(report.Held), Number(report.Waiting),
                    Number(report.Mastered), Number(report.MasteredLocks), Number(report.Contended),
                    $"{Number(report.TreesTaken)}/{Number(report.TreesGiven)}{(report.TreesMoving > 0 ? $" ({Number(report.TreesMoving)} now)" : "")}",
                }
                : [member.Node, "?", member.Problem ?? "no answer", "", "", "", "", "", "", ""]));
        WriteOmitted(console, OmittedIn(space));
        foreach (var member in space.Members)
        {
            if (member.Report?.NoticeDeadlines is { } notices)
            {
                Line(console, $"{member.Node}: notice timeout {Number(notices.TimeoutMs / 1000)} s, "
                    + $"deadlines running: {Number(notices.Running)}, evictions: {Number(notices.Evictions)}");
            }
        }
    }

    public static void Write(IAnsiConsole console, LockResourceList list)
    {
        Table table = Screen.NewTable("resource", "master", "lock", "holds", "wants", "waits for", "token", "node", "process");
        foreach (LockResourceDocument each in list.Resources)
        {
            string name = each.Resource.ValueIsValid == false ? $"{each.Resource.Name} (value not valid)" : each.Resource.Name;
            string master = each.Master;
            foreach (LockReport held in each.Resource.Locks)
            {
                table.AddRow(
                    Screen.Text(name),
                    Screen.Text(master),
                    Screen.Text(held.Orphan == true ? $"{held.Id} (orphan)" : held.Id),
                    InRange(held.Mode, held.Range) ?? "-",
                    InRange(held.Wants, held.Range) ?? "-",
                    held.WaitsFor is { Count: > 0 } waits ? Screen.Text(string.Join(' ', waits)) : "-",
                    held.Token?.ToString(CultureInfo.InvariantCulture) ?? "-",
                    Screen.Text(held.Node ?? "?"),
                    Screen.Text(Describe(held.Process)));
                (name, master) = ("", "");
            }

            if (each.Resource.More is { } more)
            {
                table.AddRow("", "", $"and {Number(more)} more", "", "", "", "", "", "");
            }
        }

        console.Write(table);
        Tell(console, list.Missing);
        WriteOmitted(console, list.Omitted);
        if (list.Next is { } next)
        {
            Line(console, $"There are more: --after {next}");
        }
    }

    public static void Write(IAnsiConsole console, LockWaitList list)
    {
        if (list.Waits.Count == 0)
        {
            Line(console, "No lock request is waiting.");
        }
        else
        {
            Screen.Table(
                console,
                ["waiter", "node", "wants", "on", "waits for", "node", "which holds", "waiting process", "blocking process"],
                list.Waits.Select(wait => new[]
                {
                    wait.Waiter, wait.WaiterNode, InRange(wait.Wants, wait.WaiterRange)!, wait.Resource, wait.Holder, wait.HolderNode,
                    InRange(wait.Holds, wait.HolderRange) ?? "nothing yet",
                    Describe(wait.WaiterProcess), Describe(wait.HolderProcess),
                }));
        }

        Tell(console, list.Missing);
        WriteOmitted(console, list.Omitted);
        if (list.Incomplete == true)
        {
            Line(console, "More waits exist than are shown.");
        }
    }

    private static string? InRange(string? mode, string? range) => mode is null || range is null ? mode : $"{mode} {range}";

    private static string Describe(LockProcess? process)
    {
        if (process is null)
        {
            return "?";
        }

        string?[] notes =
        [
            process.Command,
            process.Session is { } session ? $"session {session}{(process.SessionEnded == true ? " ended" : "")}" : null,
            process.InDoubt == true ? "in doubt" : null,
            process.Evicted == true ? "evicted" : null,
            process.NoticeLeftMs is { } left ? $"deadline in {Number((left + 999) / 1000)} s" : null,
            process.Gone == true ? "orphan" : null,
        ];
        string text = string.Join(", ", notes.OfType<string>());
        return text.Length == 0 ? $"process {process.Id}" : $"process {process.Id} ({text})";
    }

    private static void Tell(IAnsiConsole console, IReadOnlyList<string>? missing)
    {
        foreach (string member in missing ?? [])
        {
            Line(console, $"No response from the member on {member}");
        }
    }

    private static IEnumerable<string> OmittedIn(LockSpaceDocument space) =>
        space.Members.Where(member => member.Report?.Omitted is not null).Select(member => $"{member.Node}: {member.Report!.Omitted}");

    private static void WriteOmitted(IAnsiConsole console, IEnumerable<string>? omitted)
    {
        foreach (string each in omitted ?? [])
        {
            Line(console, $"Omitted on {each}");
        }
    }

    private static void Line(IAnsiConsole console, string text) => console.MarkupLine(Screen.Text(text));

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
