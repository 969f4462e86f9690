using System.Net;
using System.Text;
using System.Text.Json;
using Cluster.Api.Archive;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Joining;
using Cluster.Fencing.Driver;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>The real web application on an ephemeral loopback port and a Unix socket, over a cluster of the test's own.</summary>
internal sealed class ApiFixture : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly string _folder;

    private readonly FakeCluster? _cluster;

    private ApiFixture(WebApplication app, string folder, ICluster cluster)
    {
        _app = app;
        _folder = folder;
        _cluster = cluster as FakeCluster;
        Address = new Uri(app.Urls.First(url => url.Contains("://127.", StringComparison.Ordinal)));
        Client = new HttpClient { BaseAddress = Address, Timeout = Eventually.Deadline };
        Client.DefaultRequestHeaders.UserAgent.ParseAdd("test");
    }

    public FakeCluster Cluster => _cluster ?? throw new InvalidOperationException("this API speaks for a real node");

    public Uri Address { get; }

    public HttpClient Client { get; }

    public string SocketPath => Path.Combine(_folder, "api.sock");

    public IServiceProvider Services => _app.Services;

    /// <summary>Limits short enough for tests that wait for them to pass.</summary>
    public static ApiLimits ShortLimits { get; } = new()
    {
        LeaderWait = TimeSpan.FromMilliseconds(200),
        LeaderPoll = TimeSpan.FromMilliseconds(10),
        CommitWait = TimeSpan.FromMilliseconds(200),
        RefusalPause = TimeSpan.FromMilliseconds(1),
        KeepAlive = TimeSpan.FromMilliseconds(50),
    };

    public static Task<ApiFixture> StartAsync(
        FakeCluster? cluster = null, ApiLimits? limits = null, JoinMaterial? material = null, LeaveOrder? leaving = null, FenceEngine? fencing = null,
        ApiRole? anonymous = ApiRole.Admin, ApiTlsFiles? tls = null, ArchiveDatabase? archive = null, KeptLog? log = null, int maxConnections = ApiConfiguration.MostConnections) =>
        ServeAsync(cluster ?? new FakeCluster(), limits, material, leaving, fencing, anonymous, tls, archive, log, maxConnections);

    /// <summary>The same for a node that the test has.</summary>
    public static async Task<ApiFixture> ServeAsync(
        ICluster cluster, ApiLimits? limits = null, JoinMaterial? material = null, LeaveOrder? leaving = null, FenceEngine? fencing = null,
        ApiRole? anonymous = ApiRole.Admin, ApiTlsFiles? tls = null, ArchiveDatabase? archive = null, KeptLog? log = null, int maxConnections = ApiConfiguration.MostConnections)
    {
        string folder = Directory.CreateTempSubdirectory("api-").FullName;
        var api = new ApiConfiguration(
            new IPEndPoint(IPAddress.Loopback, 0), new Uri("http://node-one.example:7201"), Path.Combine(folder, "api.sock"), false)
        {
            Anonymous = anonymous,
            Tls = tls,
            MaxConnections = maxConnections,
        };
        WebApplication app = ApiHost.Build(
            api, ApiCredentials.Load(cluster.Name, tls), cluster, limits ?? ShortLimits, log is null ? logging => logging.SetMinimumLevel(LogLevel.None) : log.AddTo,
            material, leaving, fencing, archive, log?.Levels);
        await app.StartAsync();
        return new ApiFixture(app, folder, cluster);
    }

    /// <summary>An endpoint by method and path as the OpenAPI document has them.</summary>
    public Endpoint Endpoint(string operation) => Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
        .Single(endpoint => $"{endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods[0]} {endpoint.RoutePattern.RawText}" == operation);

    public HttpClient SocketClient() => UnixHttp.Client(SocketPath, Eventually.Deadline);

    public async Task<JsonElement> GetAsync(string path)
    {
        using HttpResponseMessage response = await Client.GetAsync(path);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return await JsonAsync(response);
    }

    public Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? body = null) => Client.SendAsync(new HttpRequestMessage(method, path)
    {
        Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json"),
    });

    public Task<HttpResponseMessage> PostAsync(string path, string body, string? key = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Content = new StringContent(body, Encoding.UTF8, "application/json"),
        };
        if (key is not null)
        {
            request.Headers.TryAddWithoutValidation("Idempotency-Key", key);
        }

        return Client.SendAsync(request);
    }

    public static async Task<JsonElement> JsonAsync(HttpResponseMessage response)
    {
        using JsonDocument document = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        return document.RootElement.Clone();
    }

    /// <summary>The answer is a whole problem document of this kind.</summary>
    public static async Task<JsonElement> AssertProblemAsync(HttpResponseMessage response, int status, string type)
    {
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        JsonElement problem = await JsonAsync(response);
        Assert.Equal($"urn:cluster:problem:{type}", problem.GetProperty("type").GetString());
        Assert.Equal(status, problem.GetProperty("status").GetInt32());
        Assert.NotEmpty(problem.GetProperty("title").GetString()!);
        Assert.True(problem.GetProperty("detail").GetString()!.Length > 20, "the detail says too little");
        return problem;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
