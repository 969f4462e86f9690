using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Quorum;

/// <summary><c>clusterctl quorum assemble --force</c>: an operator's word to go on without the nodes that are waited for.</summary>
internal sealed class AssembleCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        Option<bool> force = new("--force") { Description = "Continue without the unseen nodes. Required: the command has no other mode." };
        Option<bool> yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("assemble", "End wait-for-all after a cold start: continue without the missing nodes. Send this to the leader.")
        {
            force, yes, who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            if (!result.GetValue(force))
            {
                throw new CliException(ExitCode.Usage, "The cluster assembles automatically once all nodes have been seen. To continue without some, add --force.");
            }

            string by = CommonOptions.Who(result, who, console);
            using ApiClient api = common.Connect(result, console);
            (ClusterDocument cluster, _) = await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            string missing = cluster.Quorum.Missing.Count > 0 ? string.Join(", ", cluster.Quorum.Missing) : "the nodes that were not seen";
            await TypedConfirmation.AskAsync(
                console,
                cluster.Cluster,
                $"The cluster will continue without {missing}. If they are running but cut off, both sides may act at once. Check the machines first.",
                TypedConfirmation.IsWaived(result, yes),
                cancellation,
                "the cluster's id").ConfigureAwait(false);
            (_, string text) = await api.PostAsync(
                "/v1/quorum/assemble",
                new AssembleRequest { Who = by, Cluster = cluster.Cluster },
                ApiJson.Default.AssembleRequest,
                ApiJson.Default.QuorumDocument,
                null,
                cancellation).ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json)
                ? text
                : $"The cluster continues without {missing}. 'clusterctl status' shows their state.");
            return ExitCode.Ok;
        });
        return command;
    }
}
