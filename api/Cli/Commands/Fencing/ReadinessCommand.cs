using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Doctor.Checks;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl readiness [NODE]</c>: whether nodes could be fenced now.</summary>
internal sealed class ReadinessCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        Argument<string?> node = new("node") { Description = "Only this node, with all of its fence paths.", HelpName = "NODE", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command(
            "readiness",
            "Show whether each node could be fenced now, and if not, why. Exits with 4 if a node could not be fenced, has no "
                + "device, or its readiness is unknown.")
        {
            node,
        };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (FenceReadinessList list, string text) = await api.GetAsync("/v1/fencing/readiness", ApiJson.Default.FenceReadinessList, cancellation).ConfigureAwait(false);
            FenceReadinessDocument[] shown = [.. list.Nodes.Where(each => result.GetValue(node) is not { } one || each.Node == one)];
            if (shown.Length == 0)
            {
                throw new CliException(ExitCode.Refused, $"There is no node '{result.GetValue(node)}'. The nodes are {string.Join(", ", list.Nodes.Select(each => each.Node))}.");
            }

            (ClusterDocument cluster, _) = await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            if (result.GetValue(common.Json))
            {
                await console.Out.WriteLineAsync(shown.Length == list.Nodes.Count ? text : JsonSerializer.Serialize(new FenceReadinessList(shown), ApiJson.Default.FenceReadinessList)).ConfigureAwait(false);
            }
            else
            {
                FencingScreen.Write(console.Rich(), shown, result.GetValue(node) is not null);
                HealthScreen.WriteAge(console.Rich(), cluster.Quorum);
                HealthScreen.WriteProblems(console.Rich(), cluster);
            }

            bool isUnknown = Array.Exists(
                shown, each => each.Readiness == FenceReadiness.Unknown && !cluster.Nodes.Any(known => known.Name == each.Node && known.Arbiter));
            bool isBad = !cluster.Quorum.Quorate
                || isUnknown
                || Array.Exists(shown, each => each.Readiness == FenceReadiness.NotReady || cluster.Nodes.Any(known => known.Name == each.Node && IsBad(known)));
            return isBad ? ExitCode.NotHealthy : ExitCode.Ok;
        });
        return command;
    }

    /// <summary>A degraded node could still be fenced. A daemon of 0.6.0 gives no cause.</summary>
    private static bool IsBad(NodeDocument node) =>
        node.ReadinessCause is not (null or AttentionCauses.FenceDegraded) || (!node.Arbiter && FencingCheck.HasNoDevice(node));
}
