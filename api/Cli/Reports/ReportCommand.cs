using System.CommandLine;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Recovery;
using Cluster.Api.Cli.History;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Reports;

/// <summary><c>clusterctl report</c>: one archive of what all nodes know about an incident.</summary>
internal sealed class ReportCommand(CommonOptions common, CliConsole console)
{
    // Every part passes through the memory of one daemon.
    private const int NodesAtOnce = 8;

    private readonly Argument<string?> _file = new("FILE")
    {
        Description = "The archive to create. Default: report-CLUSTER-TIME.tar.gz in the current folder.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _since = new("--since")
    {
        Description = "The start of the period: how long ago (2h, 7d) or a time in UTC. Default: a day before its end.",
        HelpName = "WHEN",
    };

    private readonly Option<string?> _until = new("--until") { Description = "Its end. Default: now.", HelpName = "WHEN" };

    public Command Build()
    {
        var command = new Command(
            "report",
            "Collect the status, history, configuration and logs of all reachable nodes into one archive, without secrets, "
            + "with a timeline that shows why a node was fenced. Needs no quorum; requires the admin role.")
        {
            _file,
            _since,
            _until,
        };
        command.SetAction((result, cancellation) => OfflineGuard.RunAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        DateTime now = DateTime.UtcNow;
        DateTime? until = result.GetValue(_until) is { } end ? SinceText.Parse(end, "--until", now) : null;
        string? start = result.GetValue(_since);
        DateTime since = SinceText.Parse(start ?? "1d", "--since", start is null ? until ?? now : now);
        if (since >= (until ?? now))
        {
            throw new CliException(ExitCode.Usage, "The period is empty. Give a --since that is before --until and before now.");
        }

        using ApiClient api = common.Connect(result, console);
        (ClusterDocument cluster, _) =
            await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        string name = $"report-{Path.GetFileName(cluster.Cluster)}-{now:yyyyMMdd-HHmmss}";
        string file = result.GetValue(_file) ?? $"{name}.tar.gz";
        using FileStream target = Create(file);
        NodePart[] parts;
        ReportSummary summary;
        try
        {
            var period = new HistoryFilter { Since = since, Until = until };
            parts = await CollectAsync(api, cluster, period, cancellation).ConfigureAwait(false);
            var timeline = new MergedTimeline(parts);
            summary = new ReportSummary(parts, timeline);
            string head = $"Cluster {cluster.Cluster} from {since:u} to {until ?? now:u}, by the clock of {cluster.AnsweredBy}";
            using var archive = new ReportArchive(target, name);
            archive.Add("summary.txt", [head, "", .. summary.Nodes(), "", .. summary.Fences(), .. summary.NearMisses()]);
            archive.Add("timeline.txt", [head, "A time with ~ may be by another node's clock.", "", .. timeline.Lines()]);
            foreach (NodePart part in parts.Where(part => part.Document.Missing is null))
            {
                archive.Add(part, console);
            }
        }
        catch
        {
            File.Delete(file);
            throw;
        }

        common.Show(result, console, Json(file, parts), () => console.Out.WriteLine(Words.Lines(
        [
            .. summary.Nodes(), "", .. summary.Fences().TakeWhile(line => line.Length > 0), "",
            $"Wrote {file}. Start with its summary.txt and timeline.txt.",
        ])));
        return ExitCode.Ok;
    }

    private static FileStream Create(string file) => file is "" or "-" || Path.Exists(file)
        ? throw new CliException(ExitCode.Usage, $"'{file}' exists or is no file name. Name a new file, such as report.tar.gz.")
        : new FileStream(file, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = PrivateFiles.OwnerOnly,
            BufferSize = 0,
        });

    private static string Json(string file, NodePart[] parts) => new JsonObject
    {
        ["file"] = file,
        ["nodes"] = new JsonArray(parts.Select(JsonNode? (part) => new JsonObject
        {
            ["name"] = part.Name,
            ["missing"] = part.Document.Missing,
            ["gaps"] = new JsonArray(part.Document.Gaps.Select(gap => (JsonNode?)gap).ToArray()),
        }).ToArray()),
    }.ToJsonString();

    private static async Task<NodePart[]> CollectAsync(
        ApiClient api, ClusterDocument cluster, HistoryFilter period, CancellationToken cancellation)
    {
        // Longer than the daemon waits for a node.
        api.Deadline = TimeSpan.FromSeconds(45);
        string[] nodes = [.. cluster.Nodes.Select(node => node.Name).Union([cluster.AnsweredBy])];
        var parts = new NodePart[nodes.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = NodesAtOnce, CancellationToken = cancellation };
        await Parallel.ForAsync(0, nodes.Length, options, async (at, token) =>
        {
            try
            {
                string path = $"/v1/nodes/{Uri.EscapeDataString(nodes[at])}/report?{period.Query[1..]}";
                var (document, _) = await api.GetAsync(path, ApiJson.Default.NodeReportDocument, token).ConfigureAwait(false);
                parts[at] = NodePart.Of(document);
            }
            catch (CliException error) when (error.ProblemType == ProblemTypes.UnknownRoute)
            {
                throw new CliException(
                    ExitCode.Refused, $"The daemon of {cluster.AnsweredBy} is too old for reports. Use an upgraded node.");
            }
            catch (CliException error) when (nodes[at] != cluster.AnsweredBy)
            {
                parts[at] = new NodePart(NodeReportDocument.OfMissing(nodes[at], error.Message));
            }
        }).ConfigureAwait(false);
        return parts;
    }
}
