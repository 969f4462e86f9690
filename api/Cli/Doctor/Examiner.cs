using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Cli.History;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Doctor;

/// <summary>Asks the daemon that the endpoint names, and through the addresses that it knows all others.</summary>
/// <param name="api">That daemon.</param>
/// <param name="connect">Makes a client for another one.</param>
internal sealed class Examiner(ApiClient api, Func<string, ApiClient> connect)
{
    /// <summary>A daemon that takes longer is not worth waiting for: the others tell about it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan DefaultLease = TimeSpan.FromMilliseconds(700);

    /// <summary>How far back it is looked when a node was set aside.</summary>
    private const int NodeEvents = 5000;

    /// <summary>More would run out of descriptors, or spend a daemon's time limit on the answers of the others.</summary>
    private const int MaxAtOnce = 32;

    /// <param name="pattern">Which other nodes are asked; null for all.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task<Examination> ExamineAsync(string? pattern, CancellationToken cancellation)
    {
        NodeReport first = await ReportAsync(api, null, cancellation).ConfigureAwait(false);
        if (pattern is not null && !first.Cluster.Nodes.Any(node => ListFilter.Matches(pattern, node.Name)))
        {
            throw new CliException(ExitCode.Refused, $"No node matches '{pattern}'. 'clusterctl nodes' lists them.");
        }

        NodeDocument[] others = [.. first.Cluster.Nodes.Where(node => node.State == NodeState.Up && node.Name != first.Node)];
        var answers = new (NodeReport? Report, string Why)[others.Length];
        await Parallel.ForAsync(
            0,
            others.Length,
            new ParallelOptions { MaxDegreeOfParallelism = MaxAtOnce, CancellationToken = cancellation },
            async (at, stop) => answers[at] = ListFilter.Matches(pattern, others[at].Name)
                ? await TryAsync(others[at], first.Cluster, stop).ConfigureAwait(false)
                : (null, "--match leaves it out")).ConfigureAwait(false);
        (QuorumSimulationDocument simulation, _) = await api.PostAsync(
            "/v1/quorum/simulate",
            QuorumQuestion.AboutVoters(first.Cluster),
            ApiJson.Default.QuorumSimulationRequest,
            ApiJson.Default.QuorumSimulationDocument,
            null,
            cancellation).ConfigureAwait(false);
        (SettingsDocument settings, _) = await api.GetAsync("/v1/settings", ApiJson.Default.SettingsDocument, cancellation).ConfigureAwait(false);
        return new Examination
        {
            Reports = [first, .. answers.Select(each => each.Report).OfType<NodeReport>()],
            Silent = others.Zip(answers).Where(each => each.Second.Report is null).ToDictionary(each => each.First.Name, each => each.Second.Why),
            Simulation = simulation,
            Forecast = await IfServedAsync(api, "/v1/forecast", ApiJson.Default.ForecastDocument, cancellation)
                .ConfigureAwait(false),
            Lease = settings.Values.Timing?.LeaseMs is { } lease ? TimeSpan.FromMilliseconds(lease) : DefaultLease,
            SetAsideSince = first.Cluster.Nodes.Any(node => node.Maintenance || node.Draining)
                ? SetAside.Since((await HistoryReader.ReadAsync(api, new HistoryFilter { Kind = "node" }, NodeEvents, cancellation).ConfigureAwait(false)).Entries)
                : new Dictionary<string, DateTime>(),
            Now = DateTime.UtcNow,
        };
    }

    /// <summary>In a large cluster, a daemon is asked only for what the first one, which gave the view, can't know.</summary>
    private static async Task<NodeReport> ReportAsync(ApiClient client, ClusterDocument? view, CancellationToken cancellation)
    {
        bool isBrief = view?.IsLarge() == true;
        string path = isBrief ? "/v1/cluster?own=true" : "/v1/cluster";
        (ClusterDocument cluster, _) =
            await client.GetAsync(path, ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        string peer = isBrief && view!.Quorum.Leader is { } leader && leader != cluster.AnsweredBy
            ? $"?node={Uri.EscapeDataString(leader)}"
            : "";
        (LinkList links, _) =
            await client.GetAsync($"/v1/links{peer}", ApiJson.Default.LinkList, cancellation).ConfigureAwait(false);
        (SettingsDocument settings, _) = await client.GetAsync("/v1/settings", ApiJson.Default.SettingsDocument, cancellation).ConfigureAwait(false);
        WarningList? warnings =
            await IfServedAsync(client, "/v1/warnings", ApiJson.Default.WarningList, cancellation).ConfigureAwait(false);
        string metrics = isBrief && warnings is not null
            ? ""
            : await client.GetTextAsync("/metrics", cancellation).ConfigureAwait(false);
        return new NodeReport(cluster.AnsweredBy, cluster, links.Links, new Metrics(metrics))
        {
            Settings = settings,
            Warnings = warnings?.Warnings,
            IsVirtual = warnings is { VirtualMachine: true },
        };
    }

    private static async Task<T?> IfServedAsync<T>(
        ApiClient client, string path, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return (await client.GetAsync(path, type, cancellation).ConfigureAwait(false)).Document;
        }
        catch (CliException error) when (error.Code == ExitCode.Refused)
        {
            // The daemon is older than the route.
            return null;
        }
    }

    private async Task<(NodeReport? Report, string Why)> TryAsync(
        NodeDocument node, ClusterDocument view, CancellationToken cancellation)
    {
        if (node is { Suspect: not null, Contact.Kind: ContactKind.None })
        {
            return (null, "it is suspect");
        }

        if (node.ApiUrl is not { } url)
        {
            return (null, "it advertises no API address");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Patience);
        try
        {
            // Something else may listen there on this machine, and would be handed the token.
            if (Endpoint.Parse(url).IsLocal && !api.Endpoint.IsLocal)
            {
                return (null, $"it advertises {url}, which leads from here to this machine");
            }

            using ApiClient client = connect(url);
            NodeReport report = await ReportAsync(client, view, limit.Token).ConfigureAwait(false);

            // Where every daemon says a loopback address, it leads from here to another one.
            return report.Node == node.Name && report.Cluster.Cluster == view.Cluster
                ? (report, "")
                : (null, $"from here {url} leads to {report.Node} of cluster {report.Cluster.Cluster}");
        }
        catch (CliException error)
        {
            return (null, error.Message);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return (null, $"{url} did not answer within {Patience.TotalSeconds:0} s");
        }
    }
}
