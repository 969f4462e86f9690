using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl links</c>: the ways from the answering node to the others.</summary>
internal sealed class LinksCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        var command = new Command("links", "Show the network paths from the answering node to its peers. Check every node: a path can fail in one direction only.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (LinkList list, string text) = await api.GetAsync("/v1/links", ApiJson.Default.LinkList, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => LinksScreen.Write(console.Rich(), list.Links));
            return ExitCode.Ok;
        });
        return command;
    }
}
