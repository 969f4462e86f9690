using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl unfence NODE --reason TEXT</c>.</summary>
internal sealed class UnfenceCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        Argument<string> node = new("node") { Description = "The node's name.", HelpName = "NODE" };
        Option<string> reason = new("--reason", "-r") { Description = "The reason, recorded in the ledger.", Required = true, HelpName = "TEXT" };
        Option<string?> key = new("--idempotency-key") { Description = "Identifies this request. Default: a new key.", HelpName = "KEY" };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("unfence", "Unfence a node or power it on, through its fence devices. This proves nothing about the node.") { node, reason, key, who, new DryRunOption() };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            api.ActAs(CommonOptions.WhoIfNamed(result, who, console));
            (FenceOperationDocument operation, string text) = await api.PostAsync(
                $"/v1/nodes/{Uri.EscapeDataString(result.GetRequiredValue(node))}/unfence",
                new UnfenceRequest { Reason = result.GetRequiredValue(reason) },
                ApiJson.Default.UnfenceRequest,
                ApiJson.Default.FenceOperationDocument,
                result.GetValue(key) ?? Guid.NewGuid().ToString(),
                cancellation).ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json)
                ? text
                : $"Operation {operation.Id} is unfencing {operation.Node}: {operation.Url}. 'clusterctl status' shows its progress.");
            return ExitCode.Ok;
        });
        return command;
    }
}
