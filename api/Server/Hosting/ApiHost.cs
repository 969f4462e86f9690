using System.Diagnostics.Metrics;
using System.Text.Json.Serialization;
using Cluster.Api.Archive;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Events;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Http.Endpoints;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Locks;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Page;
using Cluster.Api.Server.Telemetry;
using Cluster.Fencing.Driver;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;

namespace Cluster.Api.Server.Hosting;

/// <summary>Builds the web application of one node: Kestrel on TCP and on a Unix socket, and all endpoints.</summary>
internal static class ApiHost
{
    private const string OwnMeter = "Cluster.Api";

    private static readonly double[] s_fanOutBounds = [0.0001, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.03, 0.05, 0.075, 0.1, 0.15, 0.2, 0.3, 0.5, 1, 2, 5];

    /// <param name="api">Where it listens.</param>
    /// <param name="credentials">How it is secured there.</param>
    /// <param name="cluster">The node it speaks for.</param>
    /// <param name="limits">Bounds.</param>
    /// <param name="logging">Sets up the log.</param>
    /// <param name="material">What nodes that join are given; null: links are plain.</param>
    /// <param name="leaving">Takes the wish that this node leaves.</param>
    /// <param name="fencing">The node's fence devices; null for none.</param>
    /// <param name="archive">The archive of the history; null for none.</param>
    /// <param name="levels">What the node logs at least; null: nobody wants to change it.</param>
    /// <param name="sockets">Those on which it listens; null: they are taken when it starts.</param>
    /// <param name="file">The settings in the daemon's file; null for none.</param>
    public static WebApplication Build(
        ApiConfiguration api,
        ApiCredentials credentials,
        ICluster cluster,
        ApiLimits limits,
        Action<ILoggingBuilder> logging,
        JoinMaterial? material = null,
        LeaveOrder? leaving = null,
        FenceEngine? fencing = null,
        ArchiveDatabase? archive = null,
        LogLevelSwitch? levels = null,
        ListenSockets? sockets = null,
        Settings.FileSettings? file = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions
        {
            // The daemon's own file is the only configuration: an appsettings.json that lies about must change nothing.
            Args = [],
            EnvironmentName = Environments.Production,
            ContentRootPath = AppContext.BaseDirectory,
        });
        builder.Configuration.Sources.Clear();
        builder.Logging.ClearProviders();
        logging(builder.Logging);
        (ApiCertificate? certificate, ClientAuthorities clients) = credentials;
        if (certificate is not null)
        {
            builder.WebHost.UseKestrelHttpsConfiguration();
        }

        var connections = new ConnectionGate(api.MaxConnections);
        builder.WebHost.ConfigureKestrel(options => Configure(options, api, certificate, limits, connections));
        builder.WebHost.UseSockets(options => Configure(options, sockets, limits));
        if (sockets is { TcpTrouble: not null })
        {
            builder.Services.AddSingleton<IConnectionListenerFactory>(services => new LateListener(
                sockets,
                new(services.GetRequiredService<IOptions<SocketTransportOptions>>(), services.GetRequiredService<ILoggerFactory>())));
        }

        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(3));
        builder.Services.AddSingleton<IHostLifetime, NoHostLifetime>();
        builder.Services.ConfigureHttpJsonOptions(options =>
        {
            options.SerializerOptions.TypeInfoResolverChain.Insert(0, ApiJson.Default);
            options.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
            options.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
        });
        builder.Services.AddOpenApi("v1", OpenApiDescription.Configure);
        builder.Services.AddSingleton(cluster);
        builder.Services.AddSingleton(api);
        builder.Services.AddSingleton(limits);
        builder.Services.AddSingleton(material ?? JoinMaterial.Plain);
        builder.Services.AddSingleton(leaving ?? new LeaveOrder());
        builder.Services.AddSingleton(fencing ?? FenceEngine.Empty());
        builder.Services.AddSingleton(levels ?? new LogLevelSwitch(LogLevel.Information, TimeProvider.System));
        builder.Services.AddSingleton(clients);
        builder.Services.AddSingleton(credentials);
        builder.Services.AddSingleton(file ?? Settings.FileSettings.None);
        builder.Services.AddSingleton<CallerReader>();
        builder.Services.AddSingleton(services => new AuditLog(services.GetRequiredService<ILogger<AuditLog>>(), limits, TimeProvider.System));
        builder.Services.AddScoped<ClusterWriter>();
        builder.Services.AddSingleton<LockInspector>();
        builder.Services.AddSingleton<Reports.ReportExchange>();
        builder.Services.AddSingleton(new HistoryBook(cluster, archive));
        builder.Services.AddSingleton<StreamGate>();
        builder.Services.AddSingleton<EventHub>();
        builder.Services.AddSingleton(services =>
        {
            // What belongs to another host of this process (in tests) is not this daemon's.
            IMeterFactory own = services.GetRequiredService<IMeterFactory>();
            return new MetricsCollector(services.GetRequiredService<ILogger<MetricsCollector>>(), meter => (meter.Scope is null || meter.Scope == own) && IsShown(meter.Name));
        });

        builder.Services.AddSingleton(services => new ClusterMetrics(cluster, services.GetRequiredService<IMeterFactory>().Create(OwnMeter)));
        builder.Services.AddSingleton(services => new LockMetrics(
            cluster, services.GetRequiredService<IMeterFactory>().Create(OwnMeter), services.GetRequiredService<MetricsCollector>()));
        builder.Services.AddSingleton<MetricsScrape>();
        builder.Services.AddSingleton(new ShutdownNotice());

        WebApplication app = builder.Build();
        // Listens from the start, not from the first scrape: what happened before it would be missing.
        app.Services.GetRequiredService<MetricsCollector>();
        Meters(app.Services, certificate, connections);
        certificate?.ReportTo(app.Logger);
        clients.ReportTo(app.Logger);
        app.Use(NoStore);
        app.UseMiddleware<ProblemMiddleware>();
        app.UseMiddleware<HostGuard>();
        app.Use(HealthEndpoints.RouteHeadAsGet);
        app.UseRouting();
        app.UseMiddleware<RouteGuard>();
        app.UseMiddleware<AccessGuard>();
        app.UseMiddleware<DryRun>();
        app.UseMiddleware<WriteWarnings>();
        app.UseMiddleware<ReadConsistency>();
        app.MapCluster();
        app.MapQuorum();
        app.MapForecast();
        app.MapShutdown();
        app.MapUpgrade();
        app.MapNodes();
        app.MapNodeChanges();
        app.MapLinks();
        app.MapWarnings();
        app.MapLocks();
        app.MapServices();
        app.MapServiceApply();
        app.MapJoining();
        app.MapTokens();
        app.MapRevocations();
        app.MapCaller();
        app.MapSettings();
        app.MapFencing();
        app.MapFenceDevices();
        app.MapFencePaths();
        app.MapFenceDrills();
        app.MapFenceTopology();
        app.MapFenceWishes();
        app.MapEvents();
        app.MapHistory();
        app.MapBackup();
        app.MapLogLevel();
        app.MapReports();
        app.MapHealth();
        app.MapPage();
        app.MapOpenApi("/openapi/{documentName}.json");
        return app;
    }

    private static void Configure(KestrelServerOptions options, ApiConfiguration api, ApiCertificate? certificate, ApiLimits limits, ConnectionGate connections)
    {
        options.AddServerHeader = false;
        options.Limits.MaxRequestBodySize = Problems.MaxBodyBytes;
        options.Limits.RequestHeadersTimeout = limits.HeadersWait;
        options.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(130);

        // Counted for each listener by itself: no flood by TCP keeps an operator on the machine out. TCP has a gate of its own, which is never wider.
        options.Limits.MaxConcurrentConnections = ApiConfiguration.MostConnections;
        options.Listen(api.Listen, listen =>
        {
            listen.Protocols = HttpProtocols.Http1;
            listen.Use(next => connection => connections.ServeAsync(connection, next));
            if (certificate is not null)
            {
                listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(certificate.Options()) });
            }
        });
        options.ListenUnixSocket(api.Socket, listen => listen.Protocols = HttpProtocols.Http1);
    }

    private static void Configure(SocketTransportOptions options, ListenSockets? sockets, ApiLimits limits)
    {
        options.CreateBoundListenSocket = sockets is null ? ListenSockets.Bind : sockets.At;

        // Left alone it reads a megabyte ahead for each connection: a stranger who sends and never reads would have a gigabyte held with a thousand.
        options.MaxReadBufferSize = limits.BufferBytes;
        options.MaxWriteBufferSize = limits.BufferBytes;

        // An event that goes to thousands of streams is handed to the kernel by the thread that writes it: through the transport's own queues it would change
        // threads twice for each stream. No handler blocks the thread it runs on, and the pool has others if one did.
        options.UnsafePreferInlineScheduling = true;
    }

    /// <summary>
    /// The daemon's own meters and the framework's, which docs/reference/metrics.md lists; other libraries may show more than anybody knows of. Not that of the web server's buffers: it
    /// measures three times for each event and each stream.
    /// </summary>
    private static bool IsShown(string meter) =>
        meter.StartsWith("Cluster", StringComparison.Ordinal)
        || meter.StartsWith("System.", StringComparison.Ordinal)
        || (meter.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal) && meter != "Microsoft.AspNetCore.MemoryPool");

    private static void Meters(IServiceProvider services, ApiCertificate? certificate, ConnectionGate connections)
    {
        StreamGate gate = services.GetRequiredService<StreamGate>();
        EventHub hub = services.GetRequiredService<EventHub>();
        Meter meter = services.GetRequiredService<IMeterFactory>().Create(OwnMeter);
        services.GetRequiredService<ClusterMetrics>();
        services.GetRequiredService<LockMetrics>();
        ShutdownNotice shutdown = services.GetRequiredService<ShutdownNotice>();
        meter.CreateObservableGauge(
            "cluster.shutdown.timestamp",
            () => shutdown.Timestamp,
            "s",
            "When this daemon received the order to shut the cluster down, in seconds since 1970; 0 without one");
        meter.CreateObservableGauge(
            "cluster.api.certificate.expiry.timestamp",
            () => certificate is null ? [] : new[] { new Measurement<long>(certificate.NotAfter.ToUnixTimeSeconds()) },
            "s",
            "When the API's certificate expires, in seconds since 1970; absent without TLS");
        meter.CreateObservableCounter("cluster.api.connections.refused", () => connections.Refused, null, "TCP connections that were closed at once because too many were open");
        meter.CreateObservableGauge("cluster.api.streams.open", () => gate.Open, null, "Event streams and waiting requests that are open");
        meter.CreateObservableCounter("cluster.api.streams.behind", () => hub.Behind, null, "Event streams that were ended because their reader was too slow");
        Histogram<double> handOut = meter.CreateHistogram(
            "cluster.api.events.fanout",
            "s",
            "From an event's arrival at the API until all streams that waited had been handed it",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = s_fanOutBounds });
        hub.HandedOut = took => handOut.Record(took.TotalSeconds);
        meter.CreateObservableCounter("cluster.api.streams.stalled", () => hub.Stalled, null, "Event streams that were cut because their reader did not read");
    }

    private static Task NoStore(HttpContext context, RequestDelegate next)
    {
        context.Response.OnStarting(
            static state =>
            {
                var headers = (IHeaderDictionary)state;
                if (headers.CacheControl.Count == 0)
                {
                    headers.CacheControl = "no-store";
                }

                headers.XContentTypeOptions = "nosniff";
                return Task.CompletedTask;
            },
            context.Response.Headers);
        return next(context);
    }
}
