using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl fence history [NODE]</c>: the fence ledger, the newest operation first.</summary>
internal sealed class FenceHistoryCommand(CommonOptions common, CliConsole console)
{
    private const int Most = 500;

    public Command Build()
    {
        Argument<string?> node = new("node") { Description = "Only operations on this node, which may be a removed one.", HelpName = "NODE", Arity = ArgumentArity.ZeroOrOne };
        Option<int> limit = new("--limit", "-n") { Description = $"Maximum number of operations, 1 to {Most}.", DefaultValueFactory = _ => 20, HelpName = "COUNT" };
        Option<ulong?> before = new("--before") { Description = "Only operations before this one.", HelpName = "OPERATION" };
        Option<bool> open = new("--open") { Description = "Only open operations." };
        var command = new Command("history", "Show fence operations: target, requester, and every attempt with what it observed.") { node, limit, before, open };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            string path = string.Create(CultureInfo.InvariantCulture, $"/v1/fencing/operations?newest=true&limit={result.GetValue(limit)}")
                + (result.GetValue(node) is { } one ? $"&node={Uri.EscapeDataString(one)}" : "")
                + (result.GetValue(before) is { } last ? string.Create(CultureInfo.InvariantCulture, $"&after={last}") : "")
                + (result.GetValue(open) ? "&open=true" : "");
            (FenceOperationPage page, string text) = await api.GetAsync(path, ApiJson.Default.FenceOperationPage, cancellation).ConfigureAwait(false);
            await Nodes.UnknownNode.WarnAsync(api, page.Operations.Count == 0 ? result.GetValue(node) : null, console, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => HistoryScreen.Write(console.Rich(), page));
            return ExitCode.Ok;
        });
        return command;
    }
}
