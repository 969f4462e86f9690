using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Cluster.Api.Server.Telemetry;

/// <summary>Sends traces and logs to a collector by OTLP. Nothing of it is loaded where none is configured.</summary>
internal sealed class Exporting : IDisposable
{
    private static readonly string[] s_quiet = ["/metrics", "/healthz", "/v1/events"];
    private readonly TelemetryConfiguration _configuration;
    private readonly ResourceBuilder _resource;
    private readonly string? _authorization;
    private readonly ExportWatch _traceWatch;
    private readonly ExportWatch _logWatch;
    private TracerProvider? _traces;

    /// <param name="configuration">Where to.</param>
    /// <param name="authorization">The header of that name; null for none.</param>
    /// <param name="cluster">The cluster's name.</param>
    /// <param name="node">The node's name.</param>
    private Exporting(TelemetryConfiguration configuration, string? authorization, string cluster, string node)
    {
        _configuration = configuration;
        _authorization = authorization;
        _resource = ResourceBuilder.CreateEmpty().AddService("clusterd", serviceNamespace: cluster, serviceVersion: ClusterProjection.Version, autoGenerateServiceInstanceId: false, serviceInstanceId: node);
        _traceWatch = new ExportWatch(configuration.Endpoint, "traces");
        _logWatch = new ExportWatch(configuration.Endpoint, "logs");
    }

    /// <inheritdoc cref="ExportWatch.Trouble"/>
    public string? Trouble => _traceWatch.Trouble ?? _logWatch.Trouble;

    /// <summary>What a daemon's configuration asks for; null where nothing is sent anywhere, or can't be because its secret can't be read.</summary>
    public static Exporting? For(DaemonConfiguration configuration, ISecretSource secrets)
    {
        if (configuration.Telemetry is not { } telemetry)
        {
            return null;
        }

        try
        {
            string? authorization = telemetry.Authorization is { } reference ? secrets.Resolve(reference) : null;
            return new Exporting(telemetry, authorization, configuration.Cluster, configuration.Self.Name);
        }
        catch (FenceConfigurationException)
        {
            // The daemon says so once it has a log. A node that stays down for it would be a bad trade.
            return null;
        }
    }

    /// <summary>Adds the collector to what a log is written to.</summary>
    public void AddTo(ILoggingBuilder logging)
    {
        if (_configuration.Logs)
        {
            logging.AddOpenTelemetry(options =>
            {
                options.SetResourceBuilder(_resource);
                options.IncludeFormattedMessage = true;
                options.ParseStateValues = true;
                options.AddOtlpExporter(exporter => Configure(exporter, _logWatch));
            });
        }
    }

    /// <summary>Begins to send traces, and to say in the log how it goes.</summary>
    public void Start(ILogger log)
    {
        (_traceWatch.Log, _logWatch.Log) = (log, log);
        if (_configuration.Traces)
        {
            _traces = Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(_resource)
                .AddSource(OperationTrace.SourceName, FenceActivity.SourceName)
                .AddAspNetCoreInstrumentation(options => options.Filter = context => !s_quiet.Any(path => context.Request.Path.StartsWithSegments(path, StringComparison.Ordinal)))
                .AddOtlpExporter(exporter => Configure(exporter, _traceWatch))
                .Build();
        }
    }

    /// <summary>Sends what is left, for at most a few seconds.</summary>
    public void Dispose() => Interlocked.Exchange(ref _traces, null)?.Dispose();

    private void Configure(OtlpExporterOptions exporter, ExportWatch watch)
    {
        exporter.Protocol = OtlpExportProtocol.HttpProtobuf;
        exporter.Endpoint = new Uri($"{_configuration.Endpoint.AbsoluteUri.TrimEnd('/')}/v1/{watch.Signal}");
        exporter.HttpClientFactory = watch.NewClient;
        exporter.TimeoutMilliseconds = 5_000;
        if (_authorization is { } value)
        {
            exporter.Headers = $"Authorization={Uri.EscapeDataString(value)}";
        }
    }
}
