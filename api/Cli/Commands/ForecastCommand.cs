using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl forecast [NODE]</c>: what would happen if a node failed.</summary>
internal sealed class ForecastCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        Argument<string?> node = new("node")
        {
            Description = "Only the failures of this node.",
            HelpName = "NODE",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?>[] plans =
        [
            new("--drain") { Description = "As if this node were drained.", HelpName = "NODE" },
            new("--maintenance") { Description = "As if this node were in maintenance.", HelpName = "NODE" },
            new("--remove") { Description = "As if this node had been drained, stopped and removed.", HelpName = "NODE" },
        ];
        var command = new Command(
            "forecast",
            "Show what would happen if a node failed. It covers a hang, a cut, and a loss of power together with the BMC, and "
                + "changes nothing. Exits with 4 without quorum, or if a hang or a cut would not fail over; with planned work, "
                + "if that has a warning.")
        {
            node, plans[0], plans[1], plans[2],
        };
        command.SetAction(async (result, cancellation) =>
        {
            IEnumerable<string> query = plans.Select(plan => (Key: plan.Name[2..], Value: result.GetValue(plan)))
                .Prepend((Key: "node", Value: result.GetValue(node)))
                .Where(each => each.Value is not null)
                .Select(each => $"{each.Key}={Uri.EscapeDataString(each.Value!)}");
            using ApiClient api = common.Connect(result, console);
            (ForecastDocument forecast, string text) = await api.GetAsync(
                $"/v1/forecast?{string.Join('&', query)}".TrimEnd('?'), ApiJson.Default.ForecastDocument, cancellation)
                .ConfigureAwait(false);
            common.Show(result, console, text, () => ForecastScreen.Write(console.Rich(), forecast));
            return IsGood(forecast) ? ExitCode.Ok : ExitCode.NotHealthy;
        });
        return command;
    }

    private static bool IsGood(ForecastDocument forecast) => forecast switch
    {
        { Stale: true } => false,
        { Plan: { } plan } => plan.Warning is null,
        _ => forecast.Nodes.All(
            each => each is { Hang.Outcome: ForecastOutcomes.FailsOver, Cut.Outcome: ForecastOutcomes.FailsOver }),
    };
}
