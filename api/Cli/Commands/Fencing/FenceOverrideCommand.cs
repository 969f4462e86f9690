using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl fence override OPERATION --reason TEXT</c>.</summary>
internal sealed class FenceOverrideCommand(CommonOptions common, CliConsole console)
{
    /// <summary>The options are those of <c>fence</c>, so that they count on either side of <c>override</c>.</summary>
    public Command Build(Option<string?> who, Option<bool> yes, DryRunOption dryRun)
    {
        Argument<string> operation = new("operation") { Description = "The operation's id, as shown by 'clusterctl status'.", HelpName = "OPERATION" };
        Option<string> reason = new("--reason", "-r") { Description = "The reason for the override, recorded in the ledger.", Required = true, HelpName = "TEXT" };
        var command = new Command("override", "Allow a held fence operation to proceed, once.") { operation, reason, who, yes, dryRun };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            string path = $"/v1/fencing/operations/{Uri.EscapeDataString(result.GetRequiredValue(operation))}";
            string by = CommonOptions.Who(result, who, console);
            (FenceOperationDocument held, _) = await api.GetAsync(path, ApiJson.Default.FenceOperationDocument, cancellation).ConfigureAwait(false);
            await TypedConfirmation.AskAsync(
                console,
                held.Node,
                $"{held.Node} will be powered off by force. {(held.Held is { } why ? $"The operation is held: {why.Detail}" : "The operation is not held.")}",
                TypedConfirmation.IsWaived(result, yes),
                cancellation).ConfigureAwait(false);
            (FenceOperationDocument after, string text) = await api.PostAsync(
                $"{path}/override",
                new FenceOverrideRequest { Who = by, Reason = result.GetRequiredValue(reason) },
                ApiJson.Default.FenceOverrideRequest,
                ApiJson.Default.FenceOperationDocument,
                null,
                cancellation).ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json)
                ? text
                : held.Held is null ? string.Create(CultureInfo.InvariantCulture, $"Fence operation {after.Id} on {after.Node} is not held; nothing was changed.")
                : string.Create(CultureInfo.InvariantCulture, $"Fence operation {after.Id} on {after.Node} proceeds; its hold was overridden by {by}."));
            return ExitCode.Ok;
        });
        return command;
    }
}
