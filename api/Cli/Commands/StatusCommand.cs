using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl status</c>: the whole cluster on one screen, with what to do.</summary>
internal sealed class StatusCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string[]> _ignore = new("--ignore")
    {
        Description = "Exit with 0 despite problems with this cause, such as no-fence-device. They are still shown. Repeatable.",
        HelpName = "CAUSE",
    };

    public Command Build()
    {
        _ignore.CompletionSources.Add([.. AttentionCauses.All]);
        _ignore.Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(token => !AttentionCauses.All.Contains(token.Value)) is { } unknown)
            {
                result.AddError($"--ignore: unknown cause '{Words.Safe(unknown.Value)}'. The causes are {string.Join(", ", AttentionCauses.All)}.");
            }
        });
        var command = new Command("status", "Show nodes, quorum, fencing, groups and suggested actions. Exits with 4 if the cluster is not healthy.") { _ignore };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        (ClusterDocument cluster, string text) =
            await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        common.Show(result, console, text, () => StatusScreen.Write(console.Rich(), cluster));
        string[] ignored = result.GetValue(_ignore) ?? [];
        bool isIgnored = cluster.Attention.Count > 0 && cluster.Attention.All(item => item.Cause is { } cause && ignored.Contains(cause));
        return cluster.Healthy || isIgnored ? ExitCode.Ok : ExitCode.NotHealthy;
    }
}
