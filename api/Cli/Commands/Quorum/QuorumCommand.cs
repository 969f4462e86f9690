using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Quorum;

/// <summary><c>clusterctl quorum</c>: how quorum stands, and what would become of it.</summary>
internal sealed class QuorumCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        var command = new Command("quorum", "Show quorum: votes, who is heard, leader and lease. Exits with 4 without quorum.")
        {
            new AssembleCommand(common, console).Build(),
            new SimulateCommand(common, console).Build(),
        };
        command.SetAction(ShowAsync);
        return command;
    }

    private async Task<int> ShowAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        QuorumDocument quorum;
        if (result.GetValue(common.Json))
        {
            (quorum, string text) = await api.GetAsync("/v1/quorum", ApiJson.Default.QuorumDocument, cancellation).ConfigureAwait(false);
            console.Out.WriteLine(text);
        }
        else
        {
            (ClusterDocument cluster, _) = await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            quorum = cluster.Quorum;
            QuorumScreen.Write(console.Rich(), cluster);
        }

        return quorum.Quorate ? ExitCode.Ok : ExitCode.NotHealthy;
    }
}
