using System.Text;
using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>One node on loopback, whose programs are started one by one and reached by REST and clusterctl only.</summary>
internal sealed class Node(int id, string clusterFolder, ProgramSet programs) : IAsyncDisposable
{
    public const string ClusterName = "sample";

    private readonly IReadOnlyList<int> _ports = FreePorts.Take(4);

    // A caller without such a header is taken for an old clusterctl, and is not shown the later settings.
    private readonly HttpClient _http = new() { Timeout = Eventually.Deadline, DefaultRequestHeaders = { { "Accept", "*/*" } } };
    private readonly List<Service> _started = [];

    public int Id => id;

    public string Name => $"n{id}";

    public string Folder { get; } = Directory.CreateDirectory(Path.Combine(clusterFolder, $"n{id}")).FullName;

    public string DataFolder => Path.Combine(Folder, "data");

    public string Journal => Path.Combine(Folder, "workload.journal");

    public string Address => $"127.0.0.1:{_ports[0]}";

    public int ApiPort => _ports[1];

    /// <summary>What the next start of a program uses.</summary>
    public ProgramSet Programs { get; set; } = programs;

    /// <summary>Further options for each start of lockd.</summary>
    public IReadOnlyList<string> LockdOptions { get; set; } = [];

    /// <summary>If set, all starts of the daemon belong to this one boot of the machine.</summary>
    public Guid? BootId { get; init; }

    public Service? Daemon { get; private set; }

    public Service? Lockd { get; private set; }

    public Service? Workload { get; private set; }

    public string Tails => string.Concat(Daemon?.Tail, Lockd?.Tail, Workload?.Tail);

    private string Entry => $$"""{ id: {{id}}, name: {{Name}}, address: "{{Address}}" }""";

    /// <summary>
    /// Outlasts the start of a development build on a busy machine. A NativeAOT program keeps the default, and 0.6.0 does not
    /// know the key.
    /// </summary>
    private string RestartGrace =>
        File.Exists($"{Programs.Clusterd}.dll")
        && !Programs.Clusterd.StartsWith(ReleasedBuild.FolderOf(ReleaseHistory.V060), StringComparison.Ordinal)
            ? ", restartGrace: 60s"
            : "";

    private string InstalledDaemon => Path.Combine(Folder, "installed", "clusterd");

    public string LockdSocket => Path.Combine(Folder, "lockd.sock");

    public string MembersSocket => Path.Combine(Folder, "members.sock");

    /// <summary>Writes <c>clusterd.yaml</c>; a node that is no initial member is configured as joined.</summary>
    /// <param name="initial">The initial members.</param>
    /// <param name="more">Further top-level keys.</param>
    /// <param name="peerTls">The value of that key.</param>
    public void Configure(IReadOnlyList<Node> initial, string more = "", string peerTls = "plain") =>
        File.WriteAllText(Path.Combine(Folder, "clusterd.yaml"), $$"""
            cluster: {{ClusterName}}
            node: {{Name}}
            joined: {{(initial.Contains(this) ? "false" : "true")}}
            nodes: [{{string.Join(", ", initial.Union([this]).Select(node => node.Entry))}}]
            dataDirectory: ./data
            peerTls: {{peerTls}}
            api: { listen: "127.0.0.1:{{_ports[1]}}", socket: ./api.sock, anonymous: admin }
            members: { socket: ./members.sock{{RestartGrace}} }
            log: { segmentKib: 64, snapshotAfterEntries: 100 }
            timing: {{RunningCluster.LongLeases}}
            {{more}}
            """);

    /// <summary>Starts clusterd and waits until it serves its API.</summary>
    public Task LaunchDaemonAsync() => (Daemon = BootId is null
        ? Start(Programs.Clusterd, "--config", "clusterd.yaml")
        : Start("env", $"CLUSTER_BOOT_ID={BootId}", Programs.Clusterd, "--config", "clusterd.yaml")).ReadyAsync();

    /// <summary>Starts clusterd and waits until the node is a member and has the cluster's settings.</summary>
    public async Task StartDaemonAsync()
    {
        await LaunchDaemonAsync();
        await UntilMemberAsync();
    }

    /// <summary>As <c>systemctl reload clusterd</c> does. The process stays the same.</summary>
    public async Task RestartDaemonInPlaceAsync()
    {
        int starts = Daemon!.Starts;

        // Longer than the command's own limits, so that it is the one to report what went wrong.
        ProcessResult result = await ProcessRunner.RunAsync(
            Programs.Clusterd, ["--config", Path.Combine(Folder, "clusterd.yaml"), "--restart"], TimeSpan.FromMinutes(2));
        Assert.True(result.ExitCode == 0, $"{result.Error}{Tails}");
        await Eventually.Holds(() => Daemon.Starts > starts, "the daemon to serve again", () => Tails);
    }

    /// <summary>Gives the node its own copy of clusterd, which <see cref="UpgradeInPlaceAsync"/> can replace.</summary>
    public async Task InstallDaemonAsync(ProgramSet? programs = null)
    {
        string program = (programs ?? Programs).Clusterd;
        await Command.RunAsync("install", "-D", program, InstalledDaemon);

        // A link, so that each development build loads the assemblies in its own folder.
        File.Delete($"{InstalledDaemon}.dll");
        if (File.Exists($"{program}.dll"))
        {
            File.CreateSymbolicLink($"{InstalledDaemon}.dll", $"{program}.dll");
        }

        Programs = Programs with { Clusterd = InstalledDaemon };
    }

    /// <summary>As the package does: replaces the programs, then restarts clusterd in place, then lockd.</summary>
    public async Task UpgradeInPlaceAsync(ProgramSet next)
    {
        await InstallDaemonAsync(next);
        Programs = Programs with { Clusterctl = next.Clusterctl, Lockd = next.Lockd };
        await RestartDaemonInPlaceAsync();
        await Lockd!.StopAsync();
        await StartLockdAsync();
    }

    public async Task RestartDaemonBySignalAsync(string signal = "USR2")
    {
        int starts = Daemon!.Starts;
        await Daemon.SignalAsync(signal);
        await Eventually.Holds(() => Daemon.Starts > starts, "the daemon to serve again", () => Tails);
        await UntilMemberAsync();
    }

    public Task UntilMemberAsync() => UntilAsync("/v1/quorum", "the node to hold a lease", quorum =>
        quorum.At("lease.held").GetBoolean() && quorum.Text("settingsVersion") != "0");

    public Task StartLockdAsync() => LaunchLockd(LocalCluster.UserSpaceSpace).ReadyAsync();

    public Service LaunchLockd(string space) => Lockd = Start(
        Programs.Lockd,
        [
            "--membership-socket", MembersSocket, "--client-socket", "lockd.sock",
            "--listen", $"127.0.0.1:{_ports[2]}", "--space", space, .. LockdOptions,
        ]);

    public Task StartWorkloadAsync(int nodeCount, string sharedFolder) => (Workload = Start(
        Programs.Workload,
        [
            .. Programs.WorkloadCommand, "--node", Name, "--nodes", $"{nodeCount}", "--membership-socket", MembersSocket,
            "--lockd-socket", "lockd.sock", "--listen", $"127.0.0.1:{_ports[3]}", "--shared", sharedFolder,
            "--journal", Journal, "--stop-file", "stop", "--pause-ms", "25",
        ])).ReadyAsync();

    /// <summary>Expects a clean exit. 0.6.0's workload gets its stop file, because its two SIGTERM handlers race.</summary>
    public async Task StopWorkloadAsync()
    {
        if (Programs.WorkloadCommand.Length > 0)
        {
            await Workload!.StopAsync();
            return;
        }

        string stopFile = Path.Combine(Folder, "stop");
        Workload!.AssertRunning();
        await File.WriteAllTextAsync(stopFile, "");
        int code = await Workload.ExitCodeAsync();
        File.Delete(stopFile);
        Assert.True(code == 0, $"The workload exited with {code}:{Workload.Tail}");
    }

    /// <summary>Runs clusterctl against this node; it must succeed.</summary>
    public Task<string> CtlAsync(params string[] arguments) => Programs.CtlAsync([.. Endpoint, .. arguments]);

    /// <summary>The options that direct clusterctl to this node.</summary>
    public string[] Endpoint => ["--endpoint", $"unix:{Path.Combine(Folder, "api.sock")}"];

    public async Task<string> GetTextAsync(string path)
    {
        using HttpResponseMessage answer = await LiveAnswer.SendAsync(() => _http.GetAsync(Url(path)));
        string body = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"GET {path} on {Name}: {(int)answer.StatusCode} {body}");
        return body;
    }

    public async Task<JsonElement> GetAsync(string path) => JsonElement.Parse(await GetTextAsync(path));

    /// <summary>Replaces the labels of this node by one: a write that takes one log entry.</summary>
    public async Task SetLabelAsync(string key, string value)
    {
        string body = $$"""{ "who": "operator", "labels": { "{{key}}": "{{value}}" } }""";
        using HttpResponseMessage answer = await LiveAnswer.SendAsync(
            () => _http.PatchAsync(Url($"/v1/nodes/{Name}"), new StringContent(body, Encoding.UTF8, "application/json")));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Waits until a document fits, and returns it.</summary>
    public async Task<JsonElement> UntilAsync(string path, string what, Func<JsonElement, bool> fits)
    {
        JsonElement last = default;
        await Eventually.Holds(async () => fits(last = await GetAsync(path)), $"{what} ({Name})", () => $"{last}{Tails}");
        return last;
    }

    /// <summary>Admits another node and starts its daemon.</summary>
    public async Task AdmitAsync(Node other, string more = "")
    {
        await CtlAsync("nodes", "add", other.Name, "--id", $"{other.Id}", "--address", other.Address, "--who", "operator");
        other.Configure([this], more);
        await other.StartDaemonAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Service service in _started)
        {
            await service.DisposeAsync();
        }

        _http.Dispose();
    }

    private Uri Url(string path) => new($"http://127.0.0.1:{_ports[1]}{path}");

    private Service Start(string program, params string[] arguments)
    {
        Service service = new(program, Folder, arguments);
        _started.Add(service);
        return service;
    }
}
