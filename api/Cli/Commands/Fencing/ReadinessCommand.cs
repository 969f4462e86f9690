using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Doctor.Checks;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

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
        var options = new ListOptions<FenceReadinessDocument>(command, ListKinds.Readiness);
        command.SetAction(async (result, cancellation) =>
        {
            ListFilter filter = options.Read(result, result.GetValue(node));
            using ApiClient api = common.Connect(result, console);
            (FenceReadinessList list, string text) = await api.GetAsync("/v1/fencing/readiness", ApiJson.Default.FenceReadinessList, cancellation).ConfigureAwait(false);
            FenceReadinessDocument[] shown = [.. list.Nodes.Where(each => result.GetValue(node) is not { } one || each.Node == one)];
            if (shown.Length == 0)
            {
                throw new CliException(ExitCode.Refused, $"There is no node '{result.GetValue(node)}'. The nodes are {LargeCluster.Names([.. list.Nodes.Select(each => each.Node)])}.");
            }

            // The exit code is about the nodes that were asked for: a filter by state must not hide a bad one from it.
            FenceReadinessDocument[] asked = [.. shown.Where(each => ListFilter.Matches(filter.Match, each.Node))];
            if (asked.Length == 0)
            {
                throw new CliException(ExitCode.Refused, $"No node matches '{filter.Match}'. 'clusterctl nodes' lists them.");
            }

            (ClusterDocument cluster, _) = await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            if (result.GetValue(common.Json))
            {
                shown = [.. filter.Apply(ListKinds.Readiness, shown)];
                console.Out.WriteLine(shown.Length == list.Nodes.Count ? text : JsonSerializer.Serialize(new FenceReadinessList(shown), AnswerJson.Of(ApiJson.Default.FenceReadinessList)));
            }
            else
            {
                bool isOne = result.GetValue(node) is not null;
                options.Write(result, console, shown, (rows, _) => FencingScreen.Write(console.Rich(), rows, isOne));
                HealthScreen.WriteAge(console.Rich(), cluster.Quorum);
                HealthScreen.WriteMaintenance(console.Rich(), cluster);
                HealthScreen.WriteProblems(console.Rich(), cluster);
            }

            ILookup<string, NodeDocument> nodes = cluster.Nodes.ToLookup(known => known.Name);
            bool isUnknown = Array.Exists(
                asked, each => each.Readiness == FenceReadiness.Unknown && !nodes[each.Node].Any(known => known.Arbiter));
            bool isBad = !cluster.Quorum.Quorate
                || isUnknown
                || Array.Exists(asked, each => each.Readiness == FenceReadiness.NotReady || nodes[each.Node].Any(IsBad));
            return isBad ? ExitCode.NotHealthy : ExitCode.Ok;
        });
        return command;
    }

    /// <summary>A degraded node could still be fenced. A daemon of 0.6.0 gives no cause.</summary>
    private static bool IsBad(NodeDocument node) =>
        node.ReadinessCause is not (null or AttentionCauses.FenceDegraded) || (!node.Arbiter && FencingCheck.HasNoDevice(node));
}
