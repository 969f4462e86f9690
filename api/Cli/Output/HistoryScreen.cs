using System.Globalization;
using Cluster.Api.Contract;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>The fence ledger: each operation, and below it its attempts and release steps.</summary>
internal static class HistoryScreen
{
    public static void Write(IAnsiConsole console, FenceOperationPage page)
    {
        if (page.Operations.Count == 0 && page.Unrecorded is null)
        {
            console.MarkupLine("The ledger holds no such fence operation.");
            return;
        }

        Screen.Table(
            console,
            ["operation", "when (UTC)", "node", "what", "who and why", "evidence", "outcome"],
            Rows(page.Unrecorded).Concat(page.Operations.SelectMany(Rows)));
        if (page.Next is { } next)
        {
            console.MarkupLine(Screen.Text($"There are more: clusterctl fence history --before {next}"));
        }
    }

    private static IEnumerable<string[]> Rows(UnrecordedFenceDocument? fence) => fence is { Attempts: [var first, ..] }
        ?
        [
            [
                "none yet", Time(first.StartedAt, "yyyy-MM-dd HH:mm:ss"), fence.Node, "off", $"{first.Executor}: its peer is silent", "",
                "not recorded without quorum",
            ],
            .. fence.Attempts.Select(attempt => Row(attempt, Outcome(attempt))),
        ]
        : [];

    private static IEnumerable<string[]> Rows(FenceOperationDocument operation)
    {
        yield return
        [
            Number(operation.Id), Time(operation.OpenedAt, "yyyy-MM-dd HH:mm:ss"), operation.Node, Words.Of(operation.Kind),
            $"{operation.Requester}: {operation.Reason}", Words.Of(operation.Evidence), Outcome(operation),
        ];
        Queue<ReleaseStepDocument> steps = new(operation.Release ?? []);
        foreach (FenceAttemptDocument attempt in operation.Attempts)
        {
            while (steps.Count > 0 && steps.Peek().At <= attempt.StartedAt)
            {
                yield return Row(steps.Dequeue());
            }

            bool isLeftCut = operation.Evidence == Evidence.FabricCut
                && attempt is { Action: FenceAttemptAction.On, State: FenceAttemptState.Succeeded };
            yield return Row(attempt, isLeftCut ? "left cut off" : Outcome(attempt));
        }

        foreach (ReleaseStepDocument step in steps)
        {
            yield return Row(step);
        }
    }

    private static string[] Row(FenceAttemptDocument attempt, string outcome)
    {
        string devices = attempt.Device ?? (attempt.Devices.Count > 0 ? string.Join(", ", attempt.Devices) : "its devices");
        return
        [
            "", Time(attempt.StartedAt, "           HH:mm:ss"), "", $"{attempt.Number}. {Words.Of(attempt.Action)}",
            $"by {devices} from {attempt.Executor}{(attempt.Level > 0 ? $", level {attempt.Level}" : "")}",
            attempt.Evidence == Evidence.None ? "" : Words.Of(attempt.Evidence), outcome,
        ];
    }

    private static string[] Row(ReleaseStepDocument step) =>
        ["", Time(step.At, "           HH:mm:ss"), "", "release", step.Detail, "", step.Step];

    private static string Outcome(FenceOperationDocument operation)
    {
        string released = operation.OverriddenBy is { } who ? $"; hold overridden by {who}: {operation.OverrideReason}" : "";
        if (operation.CancelledBy is { } canceller)
        {
            released += $"; cancelled by {canceller}{(operation.CancelReason is { } why ? $": {why}" : "")}";
        }

        return operation.Held is { } held ? $"held back ({Words.Of(held)}): {held.Detail}{released}"
            : operation.ClosedAt is { } end ? string.Create(CultureInfo.InvariantCulture, $"{operation.Result} after {(end - operation.OpenedAt).TotalSeconds:0.0} s{released}")
            : $"{operation.Result ?? Words.Of(operation.Phase)}{released}";
    }

    private static string Outcome(FenceAttemptDocument attempt) => attempt.State switch
    {
        FenceAttemptState.Running => "running",
        FenceAttemptState.Succeeded => string.Create(CultureInfo.InvariantCulture, $"done in {attempt.TookMs} ms"),
        _ => $"failed ({attempt.Failure}): {attempt.Detail}",
    };

    private static string Time(DateTime time, string format) => time.ToString(format, CultureInfo.InvariantCulture);

    private static string Number(ulong number) => number.ToString(CultureInfo.InvariantCulture);
}
