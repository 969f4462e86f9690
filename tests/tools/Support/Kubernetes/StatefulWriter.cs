using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>A StatefulSet of one pod, which writes to a volume that any worker can mount. It takes no lock.</summary>
public sealed class StatefulWriter(KubeGuests guests, string name = "writer", string volume = StatefulWriter.HostPath)
{
    public const string HostPath = "hostPath: { path: " + SharedLog.OnWorkers + " }";

    public SharedLog Log { get; } = new(guests, name);

    /// <summary>Has the pod write on a worker, from which it is free to move.</summary>
    public async Task RunOnAsync(Guest worker, CancellationToken cancellation)
    {
        if ((await PodAsync())?.Worker() == worker.Name)
        {
            return;
        }

        string others = string.Join(' ', guests.Workers.Where(other => other != worker).Select(other => other.Name));
        await guests.KubectlAsync($"cordon {others}");
        await guests.KubectlAsync($"delete pod {name}-0 --ignore-not-found");
        await guests.Api.ApplyAsync(Manifests());
        await GuestWait.UntilAsync(() => Log.LastWorker == worker.Name, () => $"the writer on {worker.Name}", cancellation);
        await guests.KubectlAsync($"uncordon {others}");
    }

    public async Task<JsonNode?> PodAsync() => (await guests.PodsAsync($"app={name}")).SingleOrDefault();

    private string Manifests() => $$"""
        apiVersion: v1
        kind: PersistentVolume
        metadata: { name: {{name}} }
        spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], {{volume}} }
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: {{name}} }
        spec:
          selector: { matchLabels: { app: {{name}} } }
          template:
            metadata: { labels: { app: {{name}} } }
            spec:
              automountServiceAccountToken: false
              dnsPolicy: Default
              containers:
                - name: writer
                  image: busybox:test
                  command: [sh, -c, "{{Log.Script}}"]
                  env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
                  volumeMounts: [{ name: data, mountPath: /data }]
          volumeClaimTemplates:
            - metadata: { name: data }
              spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
        """;
}
