using Cluster.Api.Cli.History;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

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

    public async Task<Examination> ExamineAsync(CancellationToken cancellation)
    {
        NodeReport first = await ReportAsync(api, cancellation).ConfigureAwait(false);
        NodeDocument[] others = [.. first.Cluster.Nodes.Where(node => node.State == NodeState.Up && node.Name != first.Node)];
        (NodeReport? Report, string Why)[] answers =
            await Task.WhenAll(others.Select(node => TryAsync(node, first.Cluster.Cluster, cancellation))).ConfigureAwait(false);
        (QuorumSimulationDocument simulation, _) = await api.PostAsync(
            "/v1/quorum/simulate",
            new QuorumSimulationRequest(),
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
            Lease = settings.Values.Timing?.LeaseMs is { } lease ? TimeSpan.FromMilliseconds(lease) : DefaultLease,
            SetAsideSince = first.Cluster.Nodes.Any(node => node.Maintenance || node.Draining)
                ? SetAside.Since((await HistoryReader.ReadAsync(api, new HistoryFilter { Kind = "node" }, NodeEvents, cancellation).ConfigureAwait(false)).Entries)
                : new Dictionary<string, DateTime>(),
            Now = DateTime.UtcNow,
        };
    }

    private static async Task<NodeReport> ReportAsync(ApiClient client, CancellationToken cancellation)
    {
        (ClusterDocument cluster, _) = await client.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        (LinkList links, _) = await client.GetAsync("/v1/links", ApiJson.Default.LinkList, cancellation).ConfigureAwait(false);
        string metrics = await client.GetTextAsync("/metrics", cancellation).ConfigureAwait(false);
        (SettingsDocument settings, _) = await client.GetAsync("/v1/settings", ApiJson.Default.SettingsDocument, cancellation).ConfigureAwait(false);
        WarningList? warnings = await WarningsAsync(client, cancellation).ConfigureAwait(false);
        return new NodeReport(cluster.AnsweredBy, cluster, links.Links, new Metrics(metrics))
        {
            Settings = settings,
            Warnings = warnings?.Warnings,
            IsVirtual = warnings is { VirtualMachine: true },
        };
    }

    private static async Task<WarningList?> WarningsAsync(ApiClient client, CancellationToken cancellation)
    {
        try
        {
            (WarningList list, _) =
                await client.GetAsync("/v1/warnings", ApiJson.Default.WarningList, cancellation).ConfigureAwait(false);
            return list;
        }
        catch (CliException error) when (error.Code == ExitCode.Refused)
        {
            // A daemon of 0.7.0 or earlier has no such route.
            return null;
        }
    }

    private async Task<(NodeReport? Report, string Why)> TryAsync(NodeDocument node, string cluster, CancellationToken cancellation)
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
            NodeReport report = await ReportAsync(client, limit.Token).ConfigureAwait(false);

            // Where every daemon says a loopback address, it leads from here to another one.
            return report.Node == node.Name && report.Cluster.Cluster == cluster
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
