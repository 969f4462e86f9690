using System.Text.Json.Nodes;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>
/// Notes for the <see cref="StopHook"/> that this pod was deleted, and so has its own grace period, unlike in a node shutdown.
/// The kubelet learns that from a watch too, so an open watch knows it in time, however slowly new requests are answered.
/// </summary>
internal sealed class DeletionWatch(KubeConnection kubernetes, Installation installation, StateFolder folder, RoundLog log)
{
    /// <summary>The hook's longest wait, and then 15 s for the daemon.</summary>
    private static readonly TimeSpan s_minGrace = StopHook.LongLimit + TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_minInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(5);

    /// <summary>How long it outlasts its container's stop, which the kubelet may begin before the event is here.</summary>
    public TimeSpan Linger { get; init; } = TimeSpan.FromSeconds(1);

    public async Task RunAsync(string pod, CancellationToken stop)
    {
        using CancellationTokenSource end = new();
        using CancellationTokenRegistration linger = stop.Register(() => end.CancelAfter(Linger));
        try
        {
            while (true)
            {
                log.NextRound();
                bool isDeleted = false;
                bool answered = await log.TryAsync(async () =>
                {
                    folder.IsPodDeleted = false;
                    folder.IsPodDeleted = isDeleted = await WatchOnceAsync(pod, end.Token).ConfigureAwait(false);
                    return true;
                }).ConfigureAwait(false);
                if (isDeleted)
                {
                    log.Write($"The pod {pod} is being deleted.");
                    return;
                }

                await Task.Delay(answered ? s_minInterval : s_retry, end.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The pod stops for another reason.
        }
    }

    private static bool IsDeleted(JsonNode? pod) =>
        (long?)pod?["metadata"]?["deletionGracePeriodSeconds"] >= s_minGrace.TotalSeconds;

    /// <summary>Ends with the pod's next change. A pod's own version may be too old to watch from, unlike a list's.</summary>
    private async Task<bool> WatchOnceAsync(string pod, CancellationToken cancellation)
    {
        (string path, string fields) = ($"api/v1/namespaces/{installation.Namespace}/pods", $"metadata.name={pod}");
        KubeApi api = kubernetes.Begin(s_deadline, cancellation);
        JsonObject list =
            await Installation.RequireAsync(api, $"{path}?fieldSelector={Uri.EscapeDataString(fields)}").ConfigureAwait(false);
        string version = KubeApi.Text(list, "metadata", "resourceVersion");
        return IsDeleted((list["items"] as JsonArray)?.FirstOrDefault())
            || IsDeleted((await api.WatchAsync(path, fields, version).ConfigureAwait(false))?["object"]);
    }
}
