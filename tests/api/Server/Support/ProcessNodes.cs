using System.Text;
using System.Text.Json;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>A cluster of real <c>clusterd</c> processes without fence devices, asked over their Unix sockets.</summary>
internal sealed class ProcessNodes : IAsyncDisposable
{
    /// <summary>For tests of what follows a verdict: a lease that outlasts a busy machine, and no wait beyond it.</summary>
    public const string WanWithoutTolerance = "timing: { profile: wan, tolerance: 0s }";

    /// <summary>Before each read: tests poll, and the answers would otherwise keep a core busy.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<int, HostedDaemon> _hosted = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("clusterd-").FullName;
    private readonly string _list;
    private readonly ClusterdProcess?[] _processes;
    private readonly HttpClient[] _clients;

    public ProcessNodes(int count)
    {
        IReadOnlyList<int> ports = FreePorts.Take(count);
        _list = string.Join('\n', ports.Select((port, at) => $$"""  - { id: {{at + 1}}, name: n{{at + 1}}, address: "127.0.0.1:{{port}}" }"""));
        _processes = new ClusterdProcess?[count];
        _clients = [.. Enumerable.Range(0, count).Select(Client)];
    }

    /// <summary>The nodes that run as a <see cref="HostedDaemon"/>: without own signals, log, variables or metrics.</summary>
    public IReadOnlyList<int> Hosted { get; init; } = [];

    /// <summary>Lines added to every configuration file.</summary>
    public string Extra { get; init; } = "";

    /// <summary>Lines added to the configuration file of each node, by its place.</summary>
    public Func<int, string> ExtraOf { get; init; } = _ => "";

    /// <summary>Variables that the daemons get beside those of the tests.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Further variables of each node, by its place; asked at each start.</summary>
    public Func<int, Dictionary<string, string>> EnvironmentOf { get; init; } = _ => [];

    /// <summary>The folder of the build that nodes are started with from now on.</summary>
    public string Programs { get; set; } = AppContext.BaseDirectory;

    /// <summary>What is logged at least.</summary>
    public string LogLevel { get; init; } = "warning";

    /// <summary>Where everything lies; gone at the end.</summary>
    public string Folder => _folder;

    /// <summary>The socket of a node's API.</summary>
    public string SocketOf(int at) => Path.Combine(_folder, $"n{at + 1}.sock");

    /// <summary>The folder of a node's log.</summary>
    public string DataOf(int at) => Path.Combine(_folder, $"n{at + 1}");

    public ClusterdProcess this[int at] => _processes[at] ?? throw new InvalidOperationException($"n{at + 1} was not started");

    public async Task StartAsync(params int[] which)
    {
        foreach (int at in which.Except(Hosted))
        {
            _processes[at]?.Dispose();
            Dictionary<string, string> variables = new(Environment.Concat(EnvironmentOf(at)));
            _processes[at] = ClusterdProcess.Start(Programs, variables, "--config", Configure(at, LogLevel));
        }

        foreach (int at in which.Except(Hosted))
        {
            await this[at].ReadyAsync();
        }

        foreach (int at in which.Intersect(Hosted))
        {
            if (_hosted.Remove(at, out HostedDaemon? former))
            {
                await former.DisposeAsync();
            }

            _hosted[at] = new HostedDaemon(Configure(at));
            await _hosted[at].ReadyAsync();
        }
    }

    /// <summary>Waits until these daemons have ended, which they must do gracefully.</summary>
    public async Task LeftAsync(params int[] which)
    {
        await Task.WhenAll(which.Intersect(Hosted).Select(at => _hosted[at].LeftAsync()));
        foreach (int at in which.Except(Hosted))
        {
            (int code, string log) = await this[at].EndAsync();
            Assert.True(code == 0, $"n{at + 1} exited with {code}: {log}");
        }
    }

    /// <summary>Waits until what a node tells of the cluster fits.</summary>
    public async Task<JsonElement> UntilAsync(int at, string what, Func<JsonElement, bool> fits)
    {
        JsonElement last = default;
        await Eventually.Holds(
            async () =>
            {
                using HttpResponseMessage response = await SendAsync(at, HttpMethod.Get, "/v1/cluster");
                last = await ApiFixture.JsonAsync(response);
                return response.IsSuccessStatusCode && fits(last);
            },
            $"{what} at n{at + 1}",
            () => last.ValueKind == JsonValueKind.Undefined ? "nothing was told" : last.GetRawText());
        return last;
    }

    public Task<JsonElement> AllUpAsync(int at) => UntilAsync(
        at,
        "everybody is up under a leader",
        cluster => Leader(cluster) >= 0 && cluster.GetProperty("nodes").EnumerateArray().All(node => node.GetProperty("state").GetString() == "up"));

    /// <summary>The leader's place in the list; -1 for none.</summary>
    public static int Leader(JsonElement cluster) =>
        cluster.GetProperty("quorum").TryGetProperty("leader", out JsonElement leader) && leader.GetString() is { } name ? name[1] - '1' : -1;

    public async Task<string> GetAsync(int at, string path)
    {
        using HttpResponseMessage response = await SendAsync(at, HttpMethod.Get, path);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    public async Task<HttpResponseMessage> SendAsync(int at, HttpMethod method, string path, string? body = null)
    {
        await Task.Delay(method == HttpMethod.Get ? s_pause : TimeSpan.Zero);
        return await (method == HttpMethod.Get ? LiveAnswer.SendAsync(OnceAsync) : OnceAsync());

        async Task<HttpResponseMessage> OnceAsync()
        {
            using HttpRequestMessage request = new(method, path);
            request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
            return await _clients[at].SendAsync(request);
        }
    }

    public Task<HttpResponseMessage> PostAsync(int at, string path, string body) => SendAsync(at, HttpMethod.Post, path, body);

    public Task<HttpResponseMessage> PutAsync(int at, string path, string body) => SendAsync(at, HttpMethod.Put, path, body);

    public async ValueTask DisposeAsync()
    {
        foreach (ClusterdProcess process in _processes.OfType<ClusterdProcess>())
        {
            process.Dispose();
        }

        Array.ForEach(_clients, client => client.Dispose());
        await Task.WhenAll(_hosted.Values.Select(daemon => daemon.DisposeAsync().AsTask()));
        await Task.Run(() => Directory.Delete(_folder, recursive: true));
    }

    /// <summary>Writes a node's configuration file, and returns its path.</summary>
    public string Configure(int at, string logLevel = "critical")
    {
        string name = $"n{at + 1}";
        string file = Path.Combine(_folder, $"{name}.yaml");
        File.WriteAllText(file, $$"""
            cluster: test
            node: {{name}}
            nodes:
            {{_list}}
            dataDirectory: ./{{name}}/data
            peerTls: plain
            api: { listen: "127.0.0.1:0", anonymous: admin, socket: ./{{name}}.sock }
            members: { socket: ./{{name}}-m.sock }
            logLevel: {{logLevel}}
            {{Extra}}
            {{ExtraOf(at)}}
            """);
        return file;
    }

    private HttpClient Client(int at) => UnixHttp.Client(SocketOf(at), Eventually.Deadline);
}
