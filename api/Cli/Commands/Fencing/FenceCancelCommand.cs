using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl fence cancel OPERATION</c>.</summary>
internal sealed class FenceCancelCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _operation = new("operation")
    {
        Description = "The operation's id, as shown by 'clusterctl status'.",
        HelpName = "OPERATION",
    };

    private readonly Option<string?> _reason = new("--reason", "-r")
    {
        Description = "The reason for the cancellation, recorded in the ledger.",
        HelpName = "TEXT",
    };

    /// <summary>The options are those of <c>fence</c>, so that they count on either side of <c>cancel</c>.</summary>
    public Command Build(Option<string?> who, Option<bool> yes, DryRunOption dryRun, DurationOption timeout)
    {
        Command command = new("cancel", "Cancel a fence that has not stopped its node. Exits with 1 if it is too late.")
        {
            _operation, _reason, who, yes, dryRun, timeout,
        };
        command.SetAction((result, cancellation) =>
            RunAsync(result, CommonOptions.Who(result, who, console), timeout.Read(result), cancellation));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, string who, TimeSpan timeout, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        (FenceOperationDocument operation, string text) = await api.PostAsync(
            $"/v1/fencing/operations/{Uri.EscapeDataString(result.GetRequiredValue(_operation))}/cancel",
            new FenceCancelRequest { Who = who, Reason = result.GetValue(_reason) },
            ApiJson.Default.FenceCancelRequest,
            ApiJson.Default.FenceOperationDocument,
            null,
            cancellation).ConfigureAwait(false);
        OperationWait wait = new(api, console.Error) { IsEnough = each => each.CancelledBy is null };
        (operation, text) = await wait.EndAsync(operation, text, timeout, cancellation).ConfigureAwait(false);

        string name = $"Fence operation {operation.Id} for {operation.Node}";
        bool isWithdrawn = operation.Result is "cancelled" or "superseded";
        string outcome = isWithdrawn
            ? $"{name} has ended as {operation.Result}. If {operation.Node} was declared down, it joins again by itself, "
                + "or is fenced as a failed node."
            : $"{name} could not be cancelled in time. See 'clusterctl fence history {operation.Node}'.";
        console.Out.WriteLine(result.GetValue(common.Json) ? text : outcome);
        return isWithdrawn ? ExitCode.Ok : ExitCode.Refused;
    }
}
