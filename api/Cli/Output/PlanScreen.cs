using System.Globalization;
using Cluster.Api.Contract;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>What would be done if a node were fenced.</summary>
internal static class PlanScreen
{
    public static void Write(IAnsiConsole console, FencePlanDocument plan)
    {
        console.MarkupLine(Screen.Text($"If {plan.Node} were fenced now ({Words.Of(plan.Kind)}); nothing is done:"));
        foreach (string obstacle in plan.Obstacles)
        {
            console.MarkupLine($"  [yellow]{Screen.Text(obstacle)}[/]");
        }

        if (plan.NextLeaders.Count > 0)
        {
            Line(console, $"it is the leader and never fences itself: it steps down, and {string.Join(" or ", plan.NextLeaders)} takes over and fences it");
        }

        if (plan.WaitBeforeMs > 0)
        {
            string election = plan.NextLeaders.Count > 0 ? "another node leads and " : "";
            Line(console, string.Create(CultureInfo.InvariantCulture, $"wait until {election}its lease has expired, at most {plan.WaitBeforeMs} ms"));
        }

        for (int at = 0; at < plan.Steps.Count; at++)
        {
            Line(console, string.Create(CultureInfo.InvariantCulture, $"{at + 1}. {(at == 0 ? "" : "if that fails: ")}{Of(plan.Steps[at])}"));
        }

        if (plan.Then.Count > 0)
        {
            Line(console, $"then: {Words.Of(plan.Then[0].Action)} by the devices of the level that succeeded; if this fails, the node is still fenced");
        }

        if (plan.Steps.Count > 0)
        {
            Line(console, string.Create(
                CultureInfo.InvariantCulture, $"after at most {plan.WorstCaseMs} ms it is done or every level has failed; then, after {plan.PauseMs} ms, the levels are retried"));
        }

        if (plan.Standoff is { } alone)
        {
            Write(console, alone, plan.Node);
        }
        else if (plan.AutomaticAfterMs is { } silence)
        {
            Line(console, $"without an order, this begins after {silence} ms of silence, or once it is known to have stopped");
        }

        string readiness = plan.Because is { } because ? $": {because}" : "";
        console.MarkupLine($"probe result: {Screen.Coloured(Words.Of(plan.Readiness), plan.Readiness == FenceReadiness.Ready, plan.Readiness == FenceReadiness.NotReady)}{Screen.Text(readiness)}");
    }

    private static void Write(IAnsiConsole console, FenceStandoffPlan alone, string node)
    {
        Line(console, $"{alone.By} can't commit without {node}, so it fences it and continues alone, as it also does when {node} stops responding:");
        string turn = alone.FirstTurn
            ? $"{alone.By} fences first"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{node} goes first in a fence race, so {alone.By} waits {alone.TurnDelayMs} ms more");
        Line(console, string.Create(CultureInfo.InvariantCulture, $"  after {alone.SilenceMs} ms without contact with {node}; {turn}"));
        for (int at = 0; at < alone.Steps.Count; at++)
        {
            Line(console, string.Create(CultureInfo.InvariantCulture, $"  {at + 1}. {(at == 0 ? "" : "if that fails: ")}{Of(alone.Steps[at])}"));
        }

        Line(console, string.Create(CultureInfo.InvariantCulture, $"  proven, or every level has failed, at most {alone.WorstCaseMs} ms after the last contact with {node}"));
    }

    private static string Of(FencePlanStep step)
    {
        string delay = step.DelayMaxMs == 0 ? "" : step.DelayMinMs == step.DelayMaxMs
            ? string.Create(CultureInfo.InvariantCulture, $"after {step.DelayMinMs} ms ")
            : string.Create(CultureInfo.InvariantCulture, $"after {step.DelayMinMs} to {step.DelayMaxMs} ms ");
        string devices = step.Devices.Count == 0 ? "its devices" : string.Join(" and ", step.Devices);
        string sound = step.Sound switch
        {
            true => ", probed healthy",
            false => ", probed broken",
            null => ", not probed",
        };
        string executor = step.OtherExecutors.Count > 0
            ? $"{string.Join(" or ", [step.Executor, .. step.OtherExecutors])}, whichever is the leader then"
            : step.Executor ?? "no node (none is able to)";
        string level = step.Level == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"level {step.Level}: ");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{level}{delay}{Words.Of(step.Action)} by {devices} from {executor}, within {step.DeadlineMs} ms{sound}");
    }

    private static void Line(IAnsiConsole console, string text) => console.MarkupLine("  " + Screen.Text(text));
}
