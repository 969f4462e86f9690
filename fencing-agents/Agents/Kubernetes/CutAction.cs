using Cluster.Fencing.Http;

namespace Cluster.Fencing.Kubernetes;

/// <summary>
/// Cuts a node off from its volumes: cordon and out-of-service taint in one change, its pods deleted, then waiting until the storage
/// has confirmed each detachment. Every step is repeated until that is so, and a cut that another executor began is carried on.
/// </summary>
internal sealed class CutAction(KubeApi api, string node, string target, TimeSpan poll)
{
    private string _left = "nothing is known of its pods and volumes";

    public async Task<FenceResult> RunAsync()
    {
        while (true)
        {
            HttpFailure? trouble = null;
            try
            {
                if (await StepAsync().ConfigureAwait(false) is { } result)
                {
                    return result;
                }
            }
            catch (HttpFailure error) when (error.MayPass || error.Failure == FenceFailure.TimedOut)
            {
                // Told below together with what was left when it was last looked.
                trouble = error;
            }

            if (api.Remaining <= poll)
            {
                return FenceResult.Failed(
                    trouble?.Failure ?? FenceFailure.TimedOut,
                    $"{trouble?.Message} Kubernetes node {node} ({target}) was not cut off when time ran out: {_left}. Power it off by another device, or by hand and confirm it.".TrimStart());
            }

            await api.PauseAsync(poll).ConfigureAwait(false);
        }
    }

    private async Task<FenceResult?> StepAsync()
    {
        var seen = await ReadAsync().ConfigureAwait(false);
        if (seen is null)
        {
            return Missing(node, target);
        }

        // Without the taint the record is of a cut that somebody took back since, and proves nothing about the volumes of now.
        var before = seen.IsTainted ? seen.Recorded ?? [] : [];
        var carriesOn = before.Length > 0;
        if (!carriesOn)
        {
            var attached = await NodeWork.VolumesAsync(api, node).ConfigureAwait(false);
            if (attached.Count == 0)
            {
                return FenceResult.Failed(
                    FenceFailure.Device,
                    $"Kubernetes node {node} ({target}) has no attached volumes, so there is nothing whose detachment could show that it is cut off. "
                    + "Nothing was changed. Power it off by another device.");
            }

            before = [.. attached];
        }

        if ((!carriesOn || !seen.IsCordoned)
            && !await api.MergeAsync(NodeWork.PathOf(node), seen.Cut(before)).ConfigureAwait(false))
        {
            return null; // Somebody else changed the node meanwhile: read it again.
        }

        var pods = await NodeWork.PodsAsync(api, node).ConfigureAwait(false);
        foreach (var (path, uid) in pods)
        {
            await api.DeleteAsync(path, uid).ConfigureAwait(false);
        }

        // Once more after the deletions: what is counted is what is there now.
        pods = pods.Count == 0 ? pods : await NodeWork.PodsAsync(api, node).ConfigureAwait(false);
        var volumes = await NodeWork.VolumesAsync(api, node).ConfigureAwait(false);
        _left = $"{pods.Count} pods and {volumes.Count} attached volumes are left{(volumes.Count > 0 ? $" ({string.Join(", ", volumes.Take(5))})" : "")}";
        if (pods.Count > 0 || volumes.Count > 0)
        {
            return null;
        }

        // The taint must still be there: without it volumes may have been attached again since.
        return await ReadAsync().ConfigureAwait(false) is { IsTainted: true, IsCordoned: true, Recorded.Length: > 0 }
            ? FenceResult.FabricCut(
                $"Kubernetes node {node} ({target}) is tainted out of service, its pods are deleted, and the storage has confirmed the detachment of all "
                + $"{before.Length} volumes that were attached. Whether it still runs is not known.")
            : null;
    }

    public static FenceResult Missing(string node, string target) => FenceResult.Failed(
        FenceFailure.Configuration,
        $"Kubernetes knows no node {node} ({target}). That does not show that the machine is stopped. Check 'node', or confirm by hand.");

    private async Task<NodeObject?> ReadAsync() =>
        await api.GetAsync(NodeWork.PathOf(node)).ConfigureAwait(false) is { } json ? new NodeObject(json) : null;
}
