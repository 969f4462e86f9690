using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>The chart with one daemon for each worker, on <see cref="KubeGuests"/>.</summary>
public sealed class ChartRelease(KubeGuests guests, string folder) : IDisposable
{
    /// <summary>The name of the release and of its namespace.</summary>
    public const string Name = "locks";

    /// <summary>The label selector of the daemons' pods.</summary>
    public const string Daemons = "app.kubernetes.io/component=daemon";

    /// <summary>The label of the Nodes that get a daemon.</summary>
    public const string Selected = "fenced=yes";

    /// <summary>Leads the port that QEMU forwards to the admin's socket. It is much cheaper than <c>kubectl exec</c>.</summary>
    private const string AdminPort = """
        service admin-port "socat TCP-LISTEN:$API_PORT,bind=10.0.2.15,fork,reuseaddr UNIX:/run/cluster-admin/api.sock"
        """;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(20) };

    public KubeGuests Guests => guests;

    /// <summary>The file that <see cref="WriteValues"/> writes.</summary>
    public string Values => Path.Combine(folder, "values.yaml");

    public string Chart => Path.Combine(folder, "chart.tgz");

    /// <summary>Builds the chart's archive and the image as <c>./cluster package</c> does, and boots the workers.</summary>
    public Task BootAsync(CancellationToken cancellation)
    {
        // Without the plug-in host, which would double the time that each guest takes to import the image.
        string programs = Directory.CreateDirectory(Path.Combine(folder, "programs")).FullName;
        foreach (string program in (string[])[ProgramPaths.Clusterd, ProgramPaths.Lockd, ProgramPaths.Clusterctl])
        {
            File.CreateSymbolicLink(Path.Combine(programs, Path.GetFileName(program)), program);
        }

        string image = Path.Combine(folder, "image.tar");
        SystemCommand.Run(Path.Combine(ProgramPaths.Checkout!, "packaging/image.sh"), [programs, image]);
        SystemCommand.Run(Path.Combine(ProgramPaths.Checkout!, "packaging/chart.sh"), [Chart]);
        return guests.StartAsync(folder, image, AdminPort, cancellation);
    }

    /// <summary>Makes the BMCs' Secret, installs the chart, and waits until every worker could be fenced.</summary>
    public async Task InstallAsync(CancellationToken cancellation)
    {
        await guests.KubectlAsync($"label nodes --all {Selected}");
        await guests.KubectlAsync($"create namespace {Name}");
        await guests.KubectlAsync($"-n {Name} create secret generic bmc --from-literal=password={LocalCluster.BmcPassword}");
        WriteValues(guests.Workers);
        await HelmAsync("install", Chart, "--values", Values);
        await UntilHealthyAsync(cancellation);
    }

    /// <summary>Gives each worker the BMC of the machine at its position in <paramref name="machines"/>.</summary>
    public void WriteValues(IReadOnlyList<Guest> machines) => File.WriteAllLines(Values, [
        $$"""
        mode: workers
        timing: wan
        nodeSelector: { fenced: "yes" }
        api: { ipv6: false }
        readinessProbe: { periodSeconds: 10, timeoutSeconds: 8 }   # a TLS handshake is slow under emulation
        fencing:
          secretName: bmc
          rebootsMax: 20   # the tests fail each worker several times in a row
          devices:
        """,
        .. guests.Workers.Zip(machines, (worker, machine) => $$"""
                - name: bmc-{{worker.Name}}
                  agent: ipmi
                  targets: [{{worker.Name}}]
                  parameters: { address: {{machine.Bmc.Address}}, port: "{{machine.Bmc.Port}}", cipherSuite: "3",
                                user: {{LocalCluster.BmcUser}}, password: "file:/etc/cluster/secrets/password" }
            """)]);

    /// <summary>Runs a command of helm on the release, with <c>--wait</c>.</summary>
    public Task HelmAsync(string command, params string[] arguments) =>
        guests.Api.RunAsync("helm", [command, Name, .. arguments, "--namespace", Name, "--wait", "--timeout", "10m"]);

    /// <summary>A document of a worker's REST API; null while its daemon does not answer.</summary>
    public async Task<JsonNode?> GetAsync(Guest worker, string path)
    {
        try
        {
            return JsonNode.Parse(await _http.GetStringAsync(new Uri(worker.Node.ApiUrl, path)));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Waits until a worker's document meets a condition, and returns it.</summary>
    public async Task<JsonNode> UntilAsync(
        string what, Guest worker, string path, Func<JsonNode, bool> condition, CancellationToken cancellation)
    {
        JsonNode? document = null;
        await GuestWait.UntilAsync(
            async () =>
            {
                document = await GetAsync(worker, path);
                bool holds = document is not null && condition(document);

                // Each answer costs the emulated CPU tens of milliseconds.
                await Task.Delay(holds ? 0 : 1500, cancellation);
                return holds;
            },
            () => $"{what}; {worker.Name} reports {document?.ToJsonString()}",
            cancellation);
        return document!;
    }

    /// <summary>Waits until all workers are untainted, have a ready daemon, vote, and could be fenced.</summary>
    public async Task UntilHealthyAsync(CancellationToken cancellation)
    {
        // A pod that is too slow to ask the API server starts with the identity it had. If that was removed, it starts twice.
        int count = guests.Workers.Count;
        await GuestWait.UntilAsync(
            async () => (await guests.PodsAsync(Daemons)).Count(pod => pod.IsReady()) == count,
            () => "ready daemons", 2 * GuestWait.Deadline, cancellation);
        foreach (Guest worker in guests.Workers)
        {
            await UntilAsync(
                "a healthy cluster",
                worker,
                "/v1/cluster",
                cluster => cluster.Text("healthy") == "true" && cluster.Text("quorum.votersUp") == $"{count}"
                    && cluster.Each("nodes").All(node => node.Text("hasWorkload") == "true"
                        && (node.Text("name") == worker.Name || node.Text("readiness") == "ready")),
                cancellation);
        }

        await guests.UntilNodesAreReadyAsync(cancellation);
    }

    public async Task<Guest> LeaderAsync(CancellationToken cancellation) => guests[
        (await UntilAsync("a leader", guests.Workers[0], "/v1/quorum", quorum => quorum.Text("leader") != "", cancellation))
            .Text("leader")];

    /// <summary>Waits until the newest fence operation against a worker meets a condition, as another worker sees it.</summary>
    public async Task<JsonNode> OperationAsync(Guest target, Func<JsonNode, bool> condition, CancellationToken cancellation)
    {
        JsonNode? Newest(JsonNode list) => list.Each("operations")
            .Where(operation => operation.Text("node") == target.Name).MaxBy(operation => (ulong)operation["id"]!);
        return Newest(await UntilAsync(
            $"progress in fencing {target.Name}",
            guests.Beside(target),
            "/v1/fencing/operations",
            list => Newest(list) is { } operation && condition(operation),
            cancellation))!;
    }

    /// <summary>Runs this machine's clusterctl as an admin of a worker's daemon.</summary>
    public static Task<ProcessResult> CtlAsync(Guest worker, params string[] arguments) => ProcessRunner.RunAsync(
        ProgramPaths.Clusterctl, [.. arguments, "--endpoint", worker.Node.ApiUrl.AbsoluteUri], Guest.DefaultLimit);

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();
}
