using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>The screen of <c>clusterctl forecast</c>.</summary>
internal static class ForecastScreen
{
    public static void Write(IAnsiConsole console, ForecastDocument forecast)
    {
        if (forecast.Stale)
        {
            console.MarkupLine(
                $"[yellow]unknown: {Screen.Text(forecast.AnsweredBy)} has no quorum, or commits have stopped[/]; "
                + "clusterctl status shows what to do");
            return;
        }

        if (forecast.Plan is { } plan)
        {
            foreach (ServiceForecastDocument service in plan.Services.Where(each => each.Destination is not null))
            {
                console.MarkupLine(Screen.Text($"service {service.Name} moves to {service.Destination}"));
            }

            console.MarkupLine(plan.Warning is null
                ? "the work stops no service, and ends no failover"
                : $"[yellow]warning: {Screen.Text(plan.Warning)}[/]");
            console.WriteLine();
        }

        if (forecast.Nodes.Count == 0)
        {
            console.WriteLine("no member is left to forecast; clusterctl nodes shows which are up");
        }
        else if (forecast.Nodes.Count > LargeCluster.MaxSmall)
        {
            WriteCounts(console, forecast);
        }
        else
        {
            WriteNodes(console, forecast);
        }
    }

    private static void WriteNodes(IAnsiConsole console, ForecastDocument forecast)
    {
        Table table = Screen.NewTable("NODE", "IF IT", "OUTCOME", "WHAT HAPPENS");
        foreach (NodeForecastDocument node in forecast.Nodes)
        {
            foreach ((string failure, FailureForecastDocument result) in FailuresOf(node))
            {
                table.AddRow(Screen.Text(node.Node), failure, Outcome(result.Outcome), Screen.Text(result.Summary));
            }
        }

        console.Write(table);
    }

    private static void WriteCounts(IAnsiConsole console, ForecastDocument forecast)
    {
        Table table = Screen.NewTable("IF IT", "OUTCOME", "NODES");
        var alike =
            from node in forecast.Nodes
            from each in FailuresOf(node)
            group node.Node by (each.Failure, each.Result.Outcome);
        foreach (var nodes in alike)
        {
            table.AddRow(nodes.Key.Failure, Outcome(nodes.Key.Outcome), Screen.Text(LargeCluster.Few([.. nodes])));
        }

        console.Write(table);
        console.WriteLine("for the reasons, name a node: clusterctl forecast NODE");
    }

    private static (string Failure, FailureForecastDocument Result)[] FailuresOf(NodeForecastDocument node) =>
        [("hangs", node.Hang), ("is cut off", node.Cut), ("loses power", node.PowerLoss)];

    private static string Outcome(string outcome) =>
        Screen.Coloured(Screen.Text(outcome), outcome == ForecastOutcomes.FailsOver, outcome == ForecastOutcomes.NoQuorum);
}
