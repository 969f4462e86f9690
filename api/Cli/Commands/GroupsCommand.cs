using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl groups [NAME]</c>: who is in them, and what they wait for.</summary>
internal sealed class GroupsCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        Argument<string?> name = new("group") { Description = "Only this group, with its members.", HelpName = "GROUP", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("groups", "Show the groups (lock spaces): members, generation, and what they wait for.") { name };
        var options = new ListOptions<GroupDocument>(command, ListKinds.Groups, "Only groups with a member on this node.");
        command.SetAction(async (result, cancellation) =>
        {
            ListFilter filter = options.Read(result, result.GetValue(name));
            using ApiClient api = common.Connect(result, console);
            if (result.GetValue(name) is { } one)
            {
                (GroupDocument group, string text) = await api.GetAsync(
                    $"/v1/groups/{Uri.EscapeDataString(one)}", ApiJson.Default.GroupDocument, cancellation).ConfigureAwait(false);
                common.Show(result, console, text, () => GroupsScreen.Write(console.Rich(), group));
            }
            else
            {
                (GroupList list, string text) = await api.GetListAsync(
                    "/v1/groups", ApiJson.Default.GroupList, cancellation).ConfigureAwait(false);
                text = filter.IsEmpty ? text : JsonSerializer.Serialize(
                    new GroupList([.. filter.Apply(ListKinds.Groups, list.Groups)]), AnswerJson.Of(ApiJson.Default.GroupList));
                bool isStale = list.Groups.Any(GroupsScreen.WaitsForQuorum);
                common.Show(result, console, text, () => options.Write(
                    result, console, list.Groups, (rows, isBrief) => GroupsScreen.Write(console.Rich(), rows, isBrief), isStale));
            }

            return ExitCode.Ok;
        });
        return command;
    }
}
