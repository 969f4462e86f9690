using Cluster.Fencing.Http;

namespace Cluster.Fencing.Kubernetes;

/// <summary>
/// Cuts a node off from its volumes: cordon and out-of-service taint in one change, its pods deleted, then waiting until the storage
/// has confirmed each detachment. Every step is repeated until that is so, and a cut that another executor began is carried on.
/// Nothing is given away unless all the storage that the node shares can be cut (<see cref="NodeStorage"/>).
/// </summary>
internal sealed class CutAction(KubeApi api, string node, string target, KubernetesOptions options)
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

            if (api.Remaining <= options.Poll)
            {
                return FenceResult.Failed(
                    trouble?.Failure ?? FenceFailure.TimedOut,
                    $"{trouble?.Message} Kubernetes node {node} ({target}) was not cut off when time ran out: {_left}. Power it off by another device, or by hand and confirm it.".TrimStart());
            }

            await api.PauseAsync(options.Poll).ConfigureAwait(false);
        }
    }

    private async Task<FenceResult?> StepAsync()
    {
        var seen = await ReadAsync().ConfigureAwait(false);
        if (seen is null)
        {
            return Missing(node, target);
        }

        var storage = await NodeStorage.ReadAsync(api, seen, options.CuttingDrivers).ConfigureAwait(false);
        if (storage.Objection is { } objection)
        {
            return await RefuseAsync(seen, storage, objection).ConfigureAwait(false);
        }

        if (!storage.IsRecorded || !seen.IsCordoned || seen.Uncut.Length > 0)
        {
            // Whether this succeeds or meets a change by others, the next step checks what the node has now.
            var record = (seen.Record ?? CutRecord.Begin()) with { Attachments = storage.Cuttable };
            await api.MergeAsync(NodeWork.PathOf(node), seen.Cut(record)).ConfigureAwait(false);
            return null;
        }

        _left = $"{storage.Pods.Count} pods and {storage.Attached.Count} attached volumes are left"
            + (storage.Attached.Count > 0 ? $" ({string.Join(", ", storage.Attached.Take(5))})" : "");
        foreach (var (path, uid) in storage.Pods)
        {
            await api.DeleteAsync(path, uid).ConfigureAwait(false);
        }

        // The same taint must still be there: without it volumes may have been attached again since.
        return storage.IsCut
            && await ReadAsync().ConfigureAwait(false) is { IsCordoned: true, Uncut: [], Record: { } now }
            && now.Text == seen.Record!.Text
            ? FenceResult.FabricCut(
                $"Kubernetes node {node} ({target}) is tainted out of service, its pods are deleted, and the storage has confirmed the detachment of all "
                + $"{now.Attachments.Count} volumes that were attached. Whether it still runs is not known.")
            : null;
    }

    // What cannot be cut is noted on the node: a later attempt must not succeed only because its pod was deleted meanwhile.
    private async Task<FenceResult?> RefuseAsync(NodeObject seen, NodeStorage storage, string objection)
    {
        _left = $"it {objection}";
        string[] uncut = [.. storage.Uncut.Select(use => use.Name)];
        if (uncut.Except(seen.Uncut, StringComparer.Ordinal).Any()
            && !await api.MergeAsync(NodeWork.PathOf(node), seen.NoteUncut(uncut)).ConfigureAwait(false))
        {
            return null;
        }

        return FenceResult.Failed(
            FenceFailure.Device,
            $"Kubernetes node {node} ({target}) {objection}. Power it off by another device, or by hand and confirm it.");
    }

    public static FenceResult Missing(string node, string target) => FenceResult.Failed(
        FenceFailure.Configuration,
        $"Kubernetes has no node {node} ({target}). That does not show that the machine is stopped. Check 'node', or confirm by hand.");

    private async Task<NodeObject?> ReadAsync() =>
        await api.GetAsync(NodeWork.PathOf(node)).ConfigureAwait(false) is { } json ? new NodeObject(json) : null;
}
