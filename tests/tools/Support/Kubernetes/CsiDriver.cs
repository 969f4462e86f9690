using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cluster.Tests.Support.Guests;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>
/// A CSI driver with one volume. This half answers VolumeAttachments as Kubernetes' external-attacher does, and
/// <c>csi-node.py</c> serves the kubelets.
/// </summary>
public sealed class CsiDriver(KubeGuests guests)
{
    /// <summary>The source of its PersistentVolume.</summary>
    public const string Volume = "csi: { driver: csi.test, volumeHandle: one }";

    private const string Storage = "/apis/storage.k8s.io/v1";

    private readonly ConcurrentQueue<string> _steps = new();

    /// <summary>Such as <c>attach n1</c>, in order. <c>after off</c> marks a worker that was switched off meanwhile.</summary>
    public IReadOnlyCollection<string> Steps => _steps;

    /// <summary>Registers with all kubelets, and attaches and detaches until the test has ended.</summary>
    public async Task ServeAsync(Func<Task> test, CancellationToken cancellation)
    {
        using StreamReader program = new(typeof(CsiDriver).Assembly.GetManifestResourceStream("csi-node.py")!);
        await File.WriteAllTextAsync(InHost("csi-node.py"), await program.ReadToEndAsync(cancellation), cancellation);
        await guests.Api.ApplyAsync("""
            apiVersion: storage.k8s.io/v1
            kind: CSIDriver
            metadata: { name: csi.test }
            spec: { attachRequired: true }
            """);
        await Task.WhenAll(guests.Workers.Select(worker => worker.RunAsync("svc start csi", cancellation)));
        await GuestWait.UntilAsync(
            async () => (await guests.Api.ListAsync($"{Storage}/csinodes")).All(node => node.Each("spec.drivers").Any()),
            () => "the CSI driver on all Nodes",
            cancellation);

        Dictionary<string, int> orders = guests.Workers.ToDictionary(worker => worker.Name, worker => worker.Power.Done.Count);
        Task running = test();
        while (!running.IsCompleted)
        {
            foreach (JsonNode attachment in await guests.Api.ListAsync($"{Storage}/volumeattachments"))
            {
                string worker = attachment.Worker();
                await AnswerAsync(attachment, guests[worker].Power.Done.Skip(orders[worker]).Contains("off"));
            }

            await Task.Delay(200, cancellation);
        }

        await running;
    }

    private async Task AnswerAsync(JsonNode attachment, bool wasOff)
    {
        string path = $"{Storage}/volumeattachments/{attachment.Name()}", mark = InHost($"attached-{attachment.Worker()}");
        string worker = attachment.Worker() + (wasOff ? " after off" : "");
        if (attachment.IsTerminating())
        {
            File.Delete(mark);
            _steps.Enqueue($"detach {worker}");
            await guests.Api.PatchAsync(path, """{"metadata":{"finalizers":null}}""");
        }
        else if (attachment.Text("status.attached") != "true")
        {
            await guests.Api.PatchAsync(path, """{"metadata":{"finalizers":["csi.test/attached"]}}""");
            await File.WriteAllTextAsync(mark, "");
            _steps.Enqueue($"attach {worker}");
            await guests.Api.PatchAsync($"{path}/status", """{"status":{"attached":true}}""");
        }
    }

    private string InHost(string file) => Path.Combine(guests.Machines.Folder, file);
}
