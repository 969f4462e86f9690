using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Archive.Records;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Http.Endpoints;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Settings;
using Cluster.Api.Supervision;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Reports;

/// <summary>Collects this node's part of one report. A source that fails or hangs is named, and the others still count.</summary>
internal sealed class ReportCollector(IServiceProvider services, ReportQuestion period, CancellationToken cancellation)
{
    public const int MaxEvents = 2000;

    private const int MaxOperations = 200;

    private static readonly JsonSerializerOptions s_readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly ICluster _cluster = services.GetRequiredService<ICluster>();
    private readonly FenceEngine _engine = services.GetRequiredService<FenceEngine>();
    private readonly ConcurrentDictionary<string, JsonNode> _files = new();
    private readonly ConcurrentQueue<string> _gaps = new();

    /// <summary>Without a configuration, as in an API that runs outside a daemon, nothing of the machine is read.</summary>
    public async Task<NodeReportDocument> CollectAsync(string node, DaemonConfiguration? configuration, EventSightings sightings)
    {
        Task state = AddStateAsync();
        LogLineDocument[] log = [];
        if (configuration is not null)
        {
            Task files = Task.WhenAll(
                AddAsync("configuration.json", () => Task.FromResult<object?>(ConfigurationCopy.OfDaemon(configuration))),
                AddAsync("lockd.env", () => Task.FromResult<object?>(ConfigurationCopy.OfLockd(configuration))),
                AddAsync("metrics.txt", MetricsAsync));
            log = await new SystemJournal(period, _gaps.Enqueue).ReadAsync(cancellation).ConfigureAwait(false);
            await files.ConfigureAwait(false);
        }

        await state.ConfigureAwait(false);
        Redactor redactor = LearnSecrets(configuration);

        // The services come first: a masked word could hide where the output of an agent begins.
        NodeReportDocument part = ServiceMask.Apply(new NodeReportDocument(
            node,
            _files.OrderBy(file => file.Key, StringComparer.Ordinal).ToDictionary(file => file.Key, file => Text(file.Value)),
            log,
            sightings.Copy(),
            [.. _gaps.Distinct()]));
        return part with
        {
            Files = part.Files.ToDictionary(file => file.Key, file => Clean(file.Key, file.Value)),
            Log = [.. part.Log.Select(line => line with { Text = redactor.Clean(line.Text) })],
            Gaps = [.. part.Gaps.Select(gap => redactor.Clean(gap))],
        };

        static string Text(JsonNode file) => file is JsonValue ? file.GetValue<string>() : file.ToJsonString(s_readable);

        string Clean(string name, string text) =>
            _files[name] is JsonValue ? redactor.Clean(text) : Text(redactor.Clean(JsonNode.Parse(text))!);
    }

    private Redactor LearnSecrets(DaemonConfiguration? configuration)
    {
        JsonArray? nodes = _files.GetValueOrDefault("status.json")?["nodes"]?.AsArray();
        var redactor = new Redactor(_engine.Secrets, nodes?.Select(node => $"{node?["name"]}").ToArray() ?? []);
        foreach ((string name, string value) in
            _engine.FileDevices.Devices.Concat(_engine.ClusterDevices.Devices).SelectMany(device => device.Parameters))
        {
            redactor.Learn(name, value, isFreeForm: true);
        }

        if (configuration is not null)
        {
            ConfigurationCopy.LearnRunning(configuration, redactor);
        }

        foreach (string name in _files.Keys.Where(name => name is "configuration.json" or "devices.json"))
        {
            _files[name] = redactor.Learn(_files[name])!;
        }

        return redactor;
    }

    private Task AddStateAsync() => Task.WhenAll(
        AddAsync("status.json", async () => await _cluster.ReadAsync(cancellation).ConfigureAwait(false)),
        AddAsync("links.json", () => Task.FromResult<object?>(new LinkList(_cluster.Links))),
        AddAsync("history.json", HistoryAsync),
        AddAsync("fence-operations.json", OperationsAsync),
        AddAsync("warnings.json", async () => (await WarningEndpoints.GetWarningsAsync(
            _cluster, services.GetRequiredService<ApiCredentials>(), cancellation).ConfigureAwait(false)).Value),
        AddAsync("settings.json", async () =>
        {
            var (view, nodes) = await _cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false);
            return SettingsMap.Document(view, nodes);
        }),
        AddAsync("topology.json", async () =>
            FenceTopologyEndpoints.Of(await _cluster.ReadFencingAsync(cancellation).ConfigureAwait(false), _engine)),
        AddAsync("devices.json", async () =>
        {
            FencingView view = await _cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
            return new FenceDeviceList([.. DeviceDocuments.AllOf(view, _engine)]);
        }));

    private async Task AddAsync(string name, Func<Task<object?>> read)
    {
        try
        {
            if (await Task.Run(read, cancellation).WaitAsync(cancellation).ConfigureAwait(false) is { } content)
            {
                _files[name] = content as JsonNode ?? (content is string text
                    ? JsonValue.Create(text)
                    : JsonSerializer.SerializeToNode(content, content.GetType(), ApiJson.Default)!);
            }
        }
        catch (Exception error)
        {
            _gaps.Enqueue($"{name} is missing: {(error is OperationCanceledException ? "it took too long" : error.Message)}");
        }
    }

    private async Task<object?> MetricsAsync()
    {
        var text = new ArrayBufferWriter<byte>();
        await services.GetRequiredService<MetricsScrape>().WriteAsync(text, cancellation).ConfigureAwait(false);
        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    private async Task<object?> OperationsAsync()
    {
        List<FenceOperationDocument> found = [];
        var query = new OperationQuery(0, MaxOperations) { NewestFirst = true };
        while (await _cluster.ReadOperationsAsync(query, cancellation).ConfigureAwait(false) is [.., var oldest] page)
        {
            found.AddRange(page.Where(each => !(each.ClosedAt < period.From) && !(each.OpenedAt > period.To)));
            query = query with { After = oldest.Id };
            if (found.Count > MaxOperations)
            {
                _gaps.Enqueue($"only the latest {MaxOperations} fence operations are included; use --until for earlier ones");
                break;
            }
        }

        return new FenceOperationPage([.. found.Take(MaxOperations)], null);
    }

    private async Task<object?> HistoryAsync()
    {
        HistoryBook history = services.GetRequiredService<HistoryBook>();
        var query = new HistoryQuery { Limit = MaxEvents, From = period.From, To = period.To };
        List<CloudEvent> found = [];
        while (true)
        {
            HistoryPage page = await history.ReadAsync(query, cancellation).ConfigureAwait(false);
            found.AddRange(page.Entries);
            if (found.Count >= MaxEvents)
            {
                _gaps.Enqueue($"only the latest {MaxEvents} events are included; use --until for earlier ones");
            }

            // Pages are empty until the end of the period is reached, and again beyond its start.
            bool isDone = found.Count >= MaxEvents || (page.Entries.Count == 0 && (found.Count > 0 || period.To is null));
            if (isDone || page.Next is null || !HistoryPosition.TryParse(page.Next, out HistoryPosition next))
            {
                return page with { Entries = found, Next = null };
            }

            query = query with { Before = next, Limit = MaxEvents - found.Count };
        }
    }
}
