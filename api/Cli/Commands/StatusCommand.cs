using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl status</c>: the whole cluster on one screen, with what to do.</summary>
internal sealed class StatusCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string[]> _ignore = new("--ignore")
    {
        Description = "Exit with 0 despite problems with this cause, such as no-fence-device. They are still shown. Repeatable.",
        HelpName = "CAUSE",
    };

    private readonly Option<string[]> _cause = new("--cause")
    {
        Description = "Only problems with this cause, and the nodes, groups and services that they concern. Repeatable.",
        HelpName = "CAUSE",
    };

    private readonly MatchOption _match = new("Only nodes, groups and services with this name, and their problems.");
    private readonly Option<bool> _all = new("--all") { Description = "Do not summarize a cluster of more than 32 nodes." };

    public Command Build()
    {
        TakeCauses(_ignore);
        TakeCauses(_cause);
        var command = new Command("status", "Show nodes, quorum, fencing, groups and suggested actions. Exits with 4 if the cluster is not healthy.") { _ignore, _cause, _match, _all };
        command.SetAction(RunAsync);
        return command;
    }

    private static void TakeCauses(Option<string[]> option)
    {
        option.CompletionSources.Add([.. AttentionCauses.All]);
        option.Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(token => !AttentionCauses.All.Contains(token.Value)) is { } unknown)
            {
                result.AddError($"{option.Name}: unknown cause '{Words.Safe(unknown.Value)}'. "
                    + $"The causes are {string.Join(", ", AttentionCauses.All)}.");
            }
        });
    }

    private static ClusterDocument PartOf(ClusterDocument cluster, string? pattern, string[] causes)
    {
        AttentionDocument[] items = [.. cluster.Attention.Where(item => causes.Length == 0 || causes.Contains(item.Cause))];
        HashSet<string> subjects = [.. items.Select(item => item.Subject)];
        return cluster with
        {
            Nodes = [.. cluster.Nodes.Where(node => Takes(node.Name))],
            OpenFenceOperations = [.. cluster.OpenFenceOperations.Where(operation => Takes(operation.Node))],
            Groups = [.. cluster.Groups.Where(group => Takes(group.Name))],
            Services = cluster.Services?.Where(service => Takes(service.Name)).ToArray() is [_, ..] services ? services : null,
            Attention = [.. items.Where(item => Takes(item.Subject))],
            Summary = null,
        };

        bool Takes(string name) => ListFilter.Matches(pattern, name) && (causes.Length == 0 || subjects.Contains(name));
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        (ClusterDocument cluster, string text) =
            await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        (string? pattern, string[] causes) = (result.GetValue(_match), result.GetValue(_cause) ?? []);
        if (pattern is null && causes.Length == 0)
        {
            common.Show(result, console, text, () => StatusScreen.Write(console.Rich(), cluster, result.GetValue(_all)));
        }
        else
        {
            ClusterDocument part = PartOf(cluster, pattern, causes);
            text = JsonSerializer.Serialize(part, AnswerJson.Of(ApiJson.Default.ClusterDocument));
            common.Show(result, console, text, () => StatusScreen.WritePart(console.Rich(), cluster, part));
        }

        string[] ignored = result.GetValue(_ignore) ?? [];
        bool isIgnored = cluster.Attention.Count > 0 && cluster.Attention.All(item => item.Cause is { } cause && ignored.Contains(cause));
        return cluster.Healthy || isIgnored ? ExitCode.Ok : ExitCode.NotHealthy;
    }
}
