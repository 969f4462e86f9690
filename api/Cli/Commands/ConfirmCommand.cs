using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl confirm NODE --who NAME</c>: a human's word that a node is off.</summary>
internal sealed class ConfirmCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _node = new("node") { Description = "The node's name.", HelpName = "NODE" };

    private readonly Option<string> _who = new("--who")
    {
        Description = "Your name, recorded in the ledger.",
        Required = true,
        HelpName = "NAME",
    };

    private readonly Option<string?> _note = new("--note", "-n") { Description = "How you verified that the node is off.", HelpName = "TEXT" };

    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };

    public Command Build()
    {
        var command = new Command("confirm", "Confirm manually that a down or suspect node is powered off, when no fence device can prove it. In a two-node cluster, the node that lost its peer then continues alone.")
        {
            _node,
            _who,
            _note,
            _yes,
            new DryRunOption(),
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string name = result.GetRequiredValue(_node);
        using ApiClient api = common.Connect(result, console);
        string path = $"/v1/nodes/{Uri.EscapeDataString(name)}";

        // The life that is down now: should the node come back while the question stands, the word is about a life that is over.
        (NodeDocument seen, _) = await api.GetAsync(path, ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
        await TypedConfirmation.AskAsync(
            console,
            name,
            $"The locks of {name} will be released on your confirmation alone. If {name} is still running, data is destroyed. Check the machine first.",
            TypedConfirmation.IsWaived(result, _yes),
            cancellation).ConfigureAwait(false);
        var body = new ConfirmFencedRequest
        {
            Who = result.GetRequiredValue(_who),
            Note = result.GetValue(_note),
            Node = name,
            Incarnation = seen.Incarnation,
        };
        (NodeDocument node, string text) = await api.PostAsync(
            $"{path}/confirm-fenced",
            body,
            ApiJson.Default.ConfirmFencedRequest,
            ApiJson.Default.NodeDocument,
            null,
            cancellation).ConfigureAwait(false);
        console.Out.WriteLine(result.GetValue(common.Json)
            ? text
            : seen.State == NodeState.Fenced && node.ConfirmedBy == seen.ConfirmedBy && node.ChangedAt == seen.ChangedAt
            ? $"{node.Name} is already fenced (evidence: {Output.Words.Of(node.Evidence)}); nothing was changed."
            : $"Recorded: {node.Name} is stopped, confirmed by {node.ConfirmedBy ?? body.Who}. Recovery continues.");
        return ExitCode.Ok;
    }
}
