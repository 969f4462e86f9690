using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using NodeRules = Cluster.Membership.NodeRules;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary><c>clusterctl nodes</c>: who is on the list, and who comes and goes.</summary>
internal sealed class NodesCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        var command = new Command("nodes", "List, add, change, replace and remove nodes.")
        {
            Show(),
            Add(),
            Set(),
            Replace(),
            Remove(),
        };
        var options = new ListOptions<NodeDocument>(command, ListKinds.Nodes);
        command.SetAction(async (result, cancellation) =>
        {
            ListFilter filter = options.Read(result);
            using ApiClient api = common.Connect(result, console);
            (NodeList list, string text) = await api.GetListAsync("/v1/nodes", ApiJson.Default.NodeList, cancellation).ConfigureAwait(false);
            text = filter.IsEmpty ? text : JsonSerializer.Serialize(
                new NodeList([.. filter.Apply(ListKinds.Nodes, list.Nodes)]), AnswerJson.Of(ApiJson.Default.NodeList));
            bool isStale = list.Nodes.Any(node => node.Stale);
            common.Show(result, console, text, () => options.Write(
                result, console, list.Nodes, (rows, _) => NodesScreen.Write(console.Rich(), rows), isStale));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Show()
    {
        Argument<string> name = NodeOptions.Name();
        var command = new Command("show", "Show the details of one node.") { name };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (NodeDocument node, string text) = await api.GetAsync(
                PathOf(result.GetRequiredValue(name)), ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => NodesScreen.Write(console.Rich(), node));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Add()
    {
        Argument<string> name = NodeOptions.Name();
        Option<string[]> addresses = NodeOptions.Addresses(required: true);
        Option<string[]> labels = NodeOptions.Labels();
        Option<bool> arbiter = NodeOptions.Arbiter();
        Option<uint?> votes = new("--votes") { Description = "The node's vote weight once it is a voter. Default: 1.", HelpName = "N" };
        Option<uint?> id = new("--id") { Description = "The node's id, which must never have been used. Default: the next free id.", HelpName = "N" };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("add", "Add a node. Its daemon joins when it starts. 'clusterctl share' also prepares its files and fence devices.")
        {
            name, addresses, labels, arbiter, votes, id, who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            var body = new NodeAddRequest
            {
                Who = CommonOptions.Who(result, who, console),
                Name = result.GetRequiredValue(name),
                Addresses = result.GetRequiredValue(addresses),
                Id = result.GetValue(id),
                Votes = result.GetValue(votes),
                Arbiter = result.GetValue(arbiter) ? true : null,
                Labels = NodeOptions.LabelsOf(result.GetValue(labels)),
            };
            using ApiClient api = common.Connect(result, console);
            (NodeDocument node, string text) = await AddAsync(api, body, cancellation).ConfigureAwait(false);
            return await TellAsync(result, text, Added(node)).ConfigureAwait(false);
        });
        return command;
    }

    private Command Set()
    {
        Argument<string> name = NodeOptions.Name();
        Option<string[]> addresses = NodeOptions.Addresses(required: false);
        Option<string[]> labels = NodeOptions.Labels();
        Option<bool> unlabel = new("--no-labels") { Description = "Remove all labels." };
        Option<uint?> votes = new("--votes") { Description = "The node's vote weight while it is a voter.", HelpName = "N" };
        Option<bool?> arbiter = new("--arbiter") { Description = "Whether the node is an arbiter, which votes but runs no lock manager. Its lock managers must have left.", HelpName = "true|false" };
        Option<string?> basedOn = new("--based-on") { Description = "Refuse unless this is the node's current version, as shown by 'nodes show'.", HelpName = "VERSION" };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("set", "Change a node's addresses, votes, arbiter role or labels. Each option replaces the whole value.")
        {
            name, addresses, labels, unlabel, votes, arbiter, basedOn, who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            var body = new NodeChangeRequest
            {
                Who = CommonOptions.Who(result, who, console),
                Addresses = result.GetValue(addresses) is { Length: > 0 } given ? given : null,
                Votes = result.GetValue(votes),
                Arbiter = result.GetValue(arbiter),
                Labels = result.GetValue(unlabel) ? new Dictionary<string, string>() : NodeOptions.LabelsOf(result.GetValue(labels)),
            };
            if (body is { Addresses: null, Votes: null, Arbiter: null, Labels: null })
            {
                throw new CliException(ExitCode.Usage, "Nothing to change. Give --address, --votes, --arbiter or --label.");
            }

            using ApiClient api = common.Connect(result, console);
            (NodeDocument node, string text) = await api.SendAsync(
                HttpMethod.Patch,
                PathOf(result.GetRequiredValue(name)),
                body,
                ApiJson.Default.NodeChangeRequest,
                ApiJson.Default.NodeDocument,
                cancellation,
                ifMatch: result.GetValue(basedOn)).ConfigureAwait(false);
            return await TellAsync(result, text, $"Changed: {NodesScreen.Line(node)}").ConfigureAwait(false);
        });
        return command;
    }

    private Command Replace()
    {
        Argument<string> name = NodeOptions.Name();
        Option<string[]> addresses = NodeOptions.Addresses(required: false);
        Option<bool> yes = NodeOptions.Yes();
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command(
            "replace",
            "Replace a permanently lost machine: remove the old node id, and add the same name under a new id.")
        {
            name, addresses, yes, who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            string node = result.GetRequiredValue(name);
            string by = CommonOptions.Who(result, who, console);
            if (NodeRules.Fault(result.GetValue(addresses) ?? []) is { } fault)
            {
                // The daemon would say so when the old node is gone already.
                throw new CliException(ExitCode.Usage, $"{node} can't be replaced: {fault}. Nothing was done.");
            }

            using ApiClient api = common.Connect(result, console);
            (NodeDocument old, _) = await api.GetAsync(PathOf(node), ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
            await TypedConfirmation.AskAsync(
                console,
                node,
                $"Id {old.Id} of {node} is never used again: the machine that had it can come back only as a new node.",
                TypedConfirmation.IsWaived(result, yes),
                cancellation).ConfigureAwait(false);
            var body = new NodeAddRequest
            {
                Who = by,
                Name = node,
                Addresses = result.GetValue(addresses) is { Length: > 0 } given ? given : old.Addresses,
                Votes = (uint)old.Votes,
                Arbiter = old.Arbiter ? true : null,
                Labels = old.Labels.Count > 0 ? old.Labels : null,
            };
            await RemoveAsync(api, node, by, cancellation).ConfigureAwait(false);
            try
            {
                (NodeDocument added, string text) = await AddAsync(api, body, cancellation).ConfigureAwait(false);
                return await TellAsync(result, text, Added(added)).ConfigureAwait(false);
            }
            catch (CliException error)
            {
                string options = string.Concat(body.Addresses.Select(address => $" --address {address}").Concat(old.Labels.Select(label => $" --label '{label.Key}={label.Value}'")));
                throw new CliException(
                    error.Code,
                    Words.Safe($"Node {old.Id} {node} was removed, but its successor is not admitted yet: {error.Message} Continue with: ")
                        + Words.Safe($"clusterctl nodes add {node}{options} --votes {old.Votes}{(old.Arbiter ? " --arbiter" : "")}"));
            }
        });
        return command;
    }

    private Command Remove()
    {
        Argument<string> name = NodeOptions.Name();
        Option<bool> yes = NodeOptions.Yes();
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("remove", "Remove a node that has left, is fenced or never joined. Its id is never reused.") { name, yes, who, new DryRunOption() };
        command.SetAction(async (result, cancellation) =>
        {
            string node = result.GetRequiredValue(name);
            string by = CommonOptions.Who(result, who, console);
            using ApiClient api = common.Connect(result, console);
            await TypedConfirmation.AskAsync(
                console, node, $"{node} will be removed, and its id is never used again.", TypedConfirmation.IsWaived(result, yes), cancellation).ConfigureAwait(false);
            (_, string text) = await RemoveAsync(api, node, by, cancellation).ConfigureAwait(false);
            return await TellAsync(result, text, $"{node} is removed. Its data folder is of no use any more.").ConfigureAwait(false);
        });
        return command;
    }

    private static string PathOf(string name) => $"/v1/nodes/{Uri.EscapeDataString(name)}";

    private static Task<(NodeDocument Document, string Text)> AddAsync(ApiClient api, NodeAddRequest body, CancellationToken cancellation) =>
        api.PostAsync("/v1/nodes", body, ApiJson.Default.NodeAddRequest, ApiJson.Default.NodeDocument, null, cancellation);

    private static Task<(NodeDocument Document, string Text)> RemoveAsync(ApiClient api, string node, string who, CancellationToken cancellation) =>
        api.DeleteAsync(
            $"{PathOf(node)}?who={Uri.EscapeDataString(who)}&confirm={Uri.EscapeDataString(node)}", ApiJson.Default.NodeDocument, cancellation);

    private static string Added(NodeDocument node) =>
        $"Admitted: {NodesScreen.Line(node)}. Start its daemon with a configuration that has 'joined: true' and lists the initial members; "
        + "'clusterctl share' or 'clusterctl join' writes one.";

    private async Task<int> TellAsync(ParseResult result, string json, string words)
    {
        await console.Out.WriteLineAsync(result.GetValue(common.Json) ? json : words).ConfigureAwait(false);
        return ExitCode.Ok;
    }
}
