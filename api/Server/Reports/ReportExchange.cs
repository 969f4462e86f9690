using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Runtime;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Reports;

/// <summary>Fetches a node's part of a report over the links between daemons, which need no quorum, and serves its own.</summary>
internal sealed class ReportExchange(ICluster cluster, IServiceProvider services) : IDisposable
{
    private const string Topic = "report";
    private const string ClockQuestion = "clock";
    private const int ClockReadings = 3;

    // The answer shares a connection with the replicated log. This is the limit of a lock manager's answer too.
    private const int MaxAnswerLength = 900_000;

    private static readonly TimeSpan s_contactTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_collectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(30);

    private readonly EventSightings _sightings = new();
    private readonly SemaphoreSlim _turn = new(1);
    private DaemonConfiguration? _configuration;
    private NodeRuntime? _runtime;

    /// <summary>Answers other daemons from now on.</summary>
    public Task RunAsync(NodeRuntime runtime, DaemonConfiguration configuration, CancellationToken cancellation)
    {
        (_runtime, _configuration) = (runtime, configuration);
        runtime.AnswerDaemons(Topic, (question, limit) => question == ClockQuestion
            ? Task.FromResult(JsonSerializer.Serialize(DateTime.UtcNow, ReportJson.Default.DateTime))
            : AnswerAsync(configuration.Self.Name, question, limit));
        return _sightings.FollowAsync(cluster, cancellation);
    }

    /// <summary>The part of the node with the id <paramref name="peer"/>, or without one, of this node.</summary>
    public async Task<NodeReportDocument> ReadAsync(
        string name, uint? peer, ReportQuestion period, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        TimeSpan timeout = s_contactTimeout;
        try
        {
            limit.CancelAfter(timeout);
            (TimeSpan offset, TimeSpan trip) =
                peer is null ? default : await ReadClockAsync(peer.Value, limit.Token).ConfigureAwait(false);
            timeout = s_answerTimeout;
            limit.CancelAfter(timeout);
            string question = JsonSerializer.Serialize(period.Shifted(offset), ReportJson.Default.ReportQuestion);
            Task<string> answer =
                peer is null ? AnswerAsync(name, question, limit.Token) : AskAsync(peer.Value, question, limit.Token);
            return Unpack(await answer.ConfigureAwait(false)) with
            {
                ClockOffsetMs = (long)offset.TotalMilliseconds,
                ClockErrorMs = (long)Math.Ceiling(trip.TotalMilliseconds / 2),
            };
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return NodeReportDocument.OfMissing(
                name, $"no answer within {timeout.TotalSeconds} s; it is off, hung or cut off, or its daemon is stopped");
        }
        catch (InspectionException error)
        {
            // Releases up to 0.7.0 look for a lock manager with the daemon's number.
            bool isOlder = error.Message.StartsWith("member 0 ", StringComparison.Ordinal);
            return NodeReportDocument.OfMissing(
                name, isOlder ? "its daemon is older than 0.8.0, or still starting; use journalctl there" : error.Message);
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidDataException)
        {
            return NodeReportDocument.OfMissing(name, "its answer can't be parsed; try again");
        }
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>Compresses a part. While it is too long, the older half of its log goes, and then its largest file.</summary>
    internal static string Pack(NodeReportDocument report)
    {
        while (true)
        {
            using var packed = new MemoryStream();
            using (var zip = new GZipStream(packed, CompressionLevel.Optimal))
            {
                JsonSerializer.Serialize(zip, report, ApiJson.Default.NodeReportDocument);
            }

            string text = Convert.ToBase64String(packed.ToArray());
            if (text.Length <= MaxAnswerLength || report is { Log.Count: <= 100, Files.Count: 0 })
            {
                return text;
            }

            report = report.Log.Count > 100
                ? report with { Log = [.. report.Log.Skip(report.Log.Count / 2)] }
                : report with { Files = report.Files.OrderBy(file => file.Value.Length).SkipLast(1).ToDictionary() };
            report = report with { Gaps = [.. report.Gaps.Union(["its part was too large, and was cut; use a shorter period"])] };
        }
    }

    /// <summary>Also masks the services, which a peer of release 0.8.0 has not done.</summary>
    internal static NodeReportDocument Unpack(string text)
    {
        using var zip = new GZipStream(new MemoryStream(Convert.FromBase64String(text)), CompressionMode.Decompress);
        return ServiceMask.Apply(
            JsonSerializer.Deserialize(zip, ApiJson.Default.NodeReportDocument) ?? throw new JsonException());
    }

    /// <summary>The reading with the shortest round trip counts: the first may have to open the connection.</summary>
    private async Task<(TimeSpan Offset, TimeSpan Trip)> ReadClockAsync(uint node, CancellationToken cancellation)
    {
        List<(TimeSpan Offset, TimeSpan Trip)> readings = [];
        while (readings.Count < ClockReadings)
        {
            (long started, DateTime sent) = (Stopwatch.GetTimestamp(), DateTime.UtcNow);
            string answer = await AskAsync(node, ClockQuestion, cancellation).ConfigureAwait(false);
            TimeSpan trip = Stopwatch.GetElapsedTime(started);
            readings.Add((JsonSerializer.Deserialize(answer, ReportJson.Default.DateTime) - sent - (trip / 2), trip));
        }

        return readings.MinBy(reading => reading.Trip);
    }

    private Task<string> AskAsync(uint node, string question, CancellationToken cancellation) =>
        _runtime?.AskDaemonAsync(new NodeId(node), Topic, question, cancellation)
        ?? throw new InspectionException("the answering daemon is still starting");

    private async Task<string> AnswerAsync(string self, string question, CancellationToken cancellation)
    {
        // One at a time, and the turn ends only with the work: a disk that hangs must not take a thread for each request.
        await _turn.WaitAsync(cancellation).ConfigureAwait(false);
        return await Task.Run(CollectAsync, CancellationToken.None).WaitAsync(cancellation).ConfigureAwait(false);

        async Task<string> CollectAsync()
        {
            try
            {
                using var limit = new CancellationTokenSource(s_collectTimeout);
                ReportQuestion period = JsonSerializer.Deserialize(question, ReportJson.Default.ReportQuestion)!;
                var collector = new ReportCollector(services, period, limit.Token);
                return Pack(await collector.CollectAsync(self, _configuration, _sightings).ConfigureAwait(false));
            }
            catch (Exception error)
            {
                // Its message has not been searched for secrets.
                throw new InspectionException($"its daemon could not collect its part ({error.GetType().Name})");
            }
            finally
            {
                _turn.Release();
            }
        }
    }
}
