using System.Globalization;
using Cluster.Api.Contract;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>The ways to the other nodes, a line for each path.</summary>
internal static class LinksScreen
{
    public static void Write(IAnsiConsole console, IReadOnlyList<LinkDocument> links)
    {
        if (links.Count == 0)
        {
            console.MarkupLine("There is no other node.");
            return;
        }

        Table table = Screen.NewTable("node", "connected", "heard", "path", "", "last heard", "round trip", "errors", "last error");
        foreach (LinkDocument link in links)
        {
            for (int at = 0; at < Math.Max(link.Paths.Count, 1); at++)
            {
                string[] node = at > 0 ? ["", "", ""]
                    : link.Paths.Count > 0 && link.Paths.All(IsIdle) ? [Screen.Text(link.Node), "no", link.Heard ? "yes" : "no"]
                    : [Screen.Text(link.Node), Word(link.Connected), Word(link.Heard)];
                string[] path = at < link.Paths.Count ? Of(link.Paths[at]) : ["no address is known", "", "", "", "", ""];
                table.AddRow([.. node, .. path]);
            }
        }

        console.Write(table);
    }

    private static string[] Of(PathDocument path) =>
    [
        Screen.Text(path.Address),
        path is { Used: true, Connected: true } ? Screen.Coloured("used", good: true, bad: false)
            : path.Connected ? "standby"
            : IsIdle(path) ? "idle"
            : Screen.Coloured("down", good: false, bad: true),
        path.LastHeardMs is { } heard ? string.Create(CultureInfo.InvariantCulture, $"{heard} ms ago") : "-",
        path.RoundTripMicros is { } trip ? string.Create(CultureInfo.InvariantCulture, $"{trip / 1000.0:0.00} ms") : "-",
        path.Errors.ToString(CultureInfo.InvariantCulture),
        path.Connected ? "" : Screen.Text(path.LastError ?? ""),
    ];

    private static bool IsIdle(PathDocument path) => path is { Connected: false, LastError: null };

    private static string Word(bool good) => Screen.Coloured(good ? "yes" : "no", good, !good);
}
