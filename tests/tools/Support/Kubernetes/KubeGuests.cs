using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>
/// A Kubernetes cluster of three workers. Kubelets and containerd run in guests behind BMCs, and the control plane runs on this
/// machine. Each worker has the image <c>busybox:test</c>.
/// </summary>
public sealed class KubeGuests : IAsyncDisposable
{
    private static readonly string[] s_programs =
        [.. KubeServer.Needs, "kube-controller-manager", "kube-scheduler", "kubelet", "socat"];

    private GuestCluster? _machines;

    public KubeServer Api { get; } = new();

    public GuestCluster Machines => _machines ?? throw new InvalidOperationException("the guests have not booted");

    public IReadOnlyList<Guest> Workers => Machines.Guests;

    public Guest this[string name] => Workers.Single(worker => worker.Name == name);

    /// <summary>Null if it can run here; else what is missing.</summary>
    public static string? Missing() =>
        !Programs.Installed(s_programs) ? Programs.Missing(s_programs)
        : !ProgramPaths.AreNative ? "the image needs the NativeAOT programs"
        : !File.Exists(Path.Combine(GuestImage.Folder, "worker.stamp")) ? "the guests lack containerd; run './cluster guests'"
        : GuestImage.Missing("6.1");

    /// <summary>Another worker.</summary>
    public Guest Beside(Guest worker) => Workers[worker.Node.Id % Workers.Count];

    /// <summary>Returns when all Nodes are ready.</summary>
    /// <param name="folder">Holds the guests' disks and logs.</param>
    /// <param name="image">The archive of another image for all workers.</param>
    /// <param name="bootScript">Commands that end each boot.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task StartAsync(string folder, string? image, string bootScript, CancellationToken cancellation)
    {
        string disk = Directory.CreateDirectory(Path.Combine(folder, "disk")).FullName;
        SystemCommand.Run("cp", ["-r", Path.Combine(GuestImage.Folder, "worker"), disk]);
        File.Copy(Programs.Find("kubelet")!, Path.Combine(disk, "worker/bin/kubelet"));
        if (image is not null)
        {
            File.Copy(image, Path.Combine(disk, "worker/images/product.tar"));
        }

        await Api.StartAsync();
        Api.StartControllers();
        string config = Api.ConfigFor($"https://{KubeServer.ServiceAddress}");
        await File.WriteAllTextAsync(Path.Combine(folder, "kubeconfig"), config, cancellation);
        using StreamReader boot = new(typeof(KubeGuests).Assembly.GetManifestResourceStream("worker-boot.sh")!);
        GuestClusterOptions options = new()
        {
            Folder = folder,
            SharedDisks = 0,
            MemoryMiB = 1536,
            OwnDisk = (disk, 4096),
            HostService = ($"{KubeServer.ServiceAddress}:443", Api.Port),
            WithIdentities = true,
            WithDaemons = false,
            BootScript = await boot.ReadToEndAsync(cancellation) + bootScript,
        };
        _machines = await GuestCluster.StartAsync(options, cancellation);
        await UntilNodesAreReadyAsync(cancellation);
    }

    /// <summary>Waits until each worker has a Node that is ready and has no taint.</summary>
    public Task UntilNodesAreReadyAsync(CancellationToken cancellation) => GuestWait.UntilAsync(
        async () => (await Api.ListAsync("/api/v1/nodes")).Count(node => node.IsReady() && !node.Each("spec.taints").Any())
            == Workers.Count && Workers.All(worker => worker.IsUp),
        () => "all Nodes ready and untainted",
        cancellation);

    public async Task<JsonNode> NodeAsync(Guest worker) =>
        (await Api.ListAsync($"/api/v1/nodes?fieldSelector=metadata.name={worker.Name}")).Single();

    /// <summary>The pods of all namespaces that match a label selector.</summary>
    public Task<JsonNode[]> PodsAsync(string selector) => Api.ListAsync($"/api/v1/pods?labelSelector={selector}");

    /// <summary>Runs kubectl with the words of <paramref name="arguments"/>, and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    public async Task<string> KubectlAsync(string arguments)
    {
        ProcessResult result = await Api.TryAsync("kubectl", arguments.Split(' '));
        return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException($"kubectl {arguments}: {result.Error}");
    }

    /// <summary>The Nodes and pods, and the ends of the containers' logs.</summary>
    public async Task<string> DiagnoseAsync() => _machines is null ? "" : string.Join(
        '\n',
        Workers.SelectMany(worker =>
            Directory.GetFiles(Path.Combine(worker.Node.Folder, "pods"), "*.log", SearchOption.AllDirectories))
            .Select(log =>
                $"--- {Path.GetRelativePath(Machines.Folder, log)}\n{string.Join('\n', File.ReadLines(log).TakeLast(40))}")
            .Prepend(await KubectlAsync("get nodes,pods --all-namespaces --output wide")));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await using (Api)
        {
            await (_machines?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }
}
