using System.CommandLine;
using System.Diagnostics;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl shutdown</c>.</summary>
internal sealed class ShutdownCommand(CommonOptions common, CliConsole console)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    public Command Build()
    {
        Option<bool> yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };
        Option<bool> noWait = new("--no-wait") { Description = "Return as soon as the shutdown has begun." };
        Option<bool> scrape =
            new("--await-scrape") { Description = "Wait up to 30 s for a scrape by Prometheus, so that no alert is raised." };
        DurationOption timeout = NodeOptions.Timeout();
        timeout.Description = "How long to wait for all nodes to leave. The shutdown continues after it.";
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("shutdown", "Stop the whole cluster without fencing. The machines stay on.")
        {
            yes, noWait, scrape, timeout, who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            string by = CommonOptions.Who(result, who, console);
            TimeSpan limit = timeout.Read(result);
            using ApiClient api = common.Connect(result, console);
            ClusterDocument cluster = await ReadAsync(api, cancellation).ConfigureAwait(false);
            await TypedConfirmation.AskAsync(
                console,
                cluster.Cluster,
                $"Every node of {cluster.Cluster} will give up its locks and shared file systems, and stop its daemon.",
                TypedConfirmation.IsWaived(result, yes),
                cancellation,
                "the cluster's id").ConfigureAwait(false);
            (ShutdownDocument begun, string text) = await api.PostAsync(
                "/v1/cluster/shutdown",
                new ShutdownRequest { Who = by, Cluster = cluster.Cluster, AwaitScrape = result.GetValue(scrape) ? true : null },
                ApiJson.Default.ShutdownRequest,
                ApiJson.Default.ShutdownDocument,
                null,
                cancellation).ConfigureAwait(false);
            string outcome = "The cluster is shutting down.";
            if (!result.GetValue(noWait))
            {
                outcome = Outcome(await WaitAsync(api, begun.Nodes, limit, cancellation).ConfigureAwait(false));
            }

            console.Out.WriteLine(result.GetValue(common.Json) ? text : outcome);
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task<ClusterDocument> ReadAsync(ApiClient api, CancellationToken cancellation) =>
        (await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false)).Document;

    private static string Outcome(ClusterDocument last) => Words.Lines(
    [
        "The cluster has shut down. To start it, boot the machines or start their services, in any order.",
        .. last.Nodes.Where(node => node.State is NodeState.Down or NodeState.Fenced)
            .Select(node => $"{node.Name} had failed. If it boots, its daemon waits for the other nodes."),
    ]);

    private static async Task<ClusterDocument> WaitAsync(
        ApiClient api, IReadOnlyList<string> nodes, TimeSpan timeout, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            ClusterDocument now;
            try
            {
                now = await ReadAsync(api, cancellation).ConfigureAwait(false);
            }
            catch (CliException error)
            {
                throw new CliException(
                    error.Code,
                    $"The shutdown has begun, but this daemon stopped answering before {string.Join(", ", nodes)} had left. "
                    + "Run 'clusterctl status' there, or read the log.");
            }

            // A node may have joined since the order.
            NodeDocument[] remaining =
            [
                .. now.Nodes.Where(node =>
                    node.State == NodeState.Up || (node.State == NodeState.Down && nodes.Contains(node.Name))),
            ];
            if (remaining.Length == 0)
            {
                return now;
            }

            if (Stopwatch.GetElapsedTime(start) > timeout)
            {
                throw new CliException(ExitCode.Refused, Words.Lines(
                [
                    $"The shutdown continues, but after {timeout.TotalSeconds:0} s these nodes have not left:",
                    .. remaining.Select(node => Words.GroupsOn(node.Name, now.Groups) is { Length: > 0 } groups
                        ? $"  {node.Name} is still in {string.Join(", ", groups)}: stop or unmount what holds locks there"
                        : $"  {node.Name}: see 'clusterctl status'"),
                ]));
            }

            nodes = [.. remaining.Select(node => node.Name)];
            await Task.Delay(s_poll, cancellation).ConfigureAwait(false);
        }
    }
}
