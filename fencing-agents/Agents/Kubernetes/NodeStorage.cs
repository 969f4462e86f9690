using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>What a node has of storage, and whether detaching would cut all of it.</summary>
internal sealed class NodeStorage
{
    private const string CsiPrefix = "kubernetes.io/csi/";
    private const int MaxNamed = 3;

    private readonly NodeObject _node;

    private NodeStorage(
        NodeObject node, List<JsonObject> pods, List<JsonObject> attachments, List<JsonObject> volumes,
            IReadOnlyList<string> drivers)
    {
        _node = node;
        Pods = NodeWork.Deletable(pods);
        Attached = [.. attachments.Select(json => Attachment.From(json).Name).Order(StringComparer.Ordinal)];

        // An attachment that is being removed has lost its finalizer; the record shows that it had one.
        var recorded = node.Record?.Attachments ?? [];
        List<Attachment> held =
            [.. recorded.Union(attachments.Where(Attachment.IsHeldUntilDetached).Select(Attachment.From))];
        Cuttable = held.FindAll(each => drivers.Contains(each.Driver));
        List<VolumeUse> uses =
        [
            .. held.Union(attachments.Select(Attachment.From)).Select(each => new VolumeUse(
                $"attachment {each.Name}",
                !drivers.Contains(each.Driver) ? $"is of driver {each.Driver}, which 'cuttingDrivers' does not name"
                : !held.Contains(each) ? $"of driver {each.Driver} has no attacher's finalizer, so it would go without a detach"
                : null)),
            .. pods.SelectMany(pod => PodVolumes.UsesOf(pod, volumes, Cuttable)),
            .. InUse(node.VolumesInUse),
        ];

        // Deleting an object does not end the access that it stood for.
        var vanished = node.Uncut.Except(uses.Select(use => use.Name), StringComparer.Ordinal).Select(name => new VolumeUse(
            name, $"was there at an earlier attempt and has gone without a cut (annotation {NodeObject.UncutKey})"));
        Uncut = [.. uses.Where(use => use.Objection is not null), .. vanished];
    }

    /// <summary>The pods that a cut deletes.</summary>
    public List<(string Path, string Uid)> Pods { get; }

    /// <summary>The names of the attachments that exist now.</summary>
    public List<string> Attached { get; }

    /// <summary>The attachments whose detach cuts access: present ones, and those that this cut has already removed.</summary>
    public List<Attachment> Cuttable { get; }

    /// <summary>What the node would still reach after the cut.</summary>
    public List<VolumeUse> Uncut { get; }

    /// <summary>Whether every attachment that the cut relies on is in the node's record.</summary>
    public bool IsRecorded => _node.Record is { } record && !Cuttable.Except(record.Attachments).Any();

    /// <summary>Whether the node is cut off: the one condition for both evidence and the status "off".</summary>
    public bool IsCut => Objection is null && IsRecorded && _node.IsCordoned && Pods.Count == 0 && Attached.Count == 0;

    /// <summary>
    /// The node's state at this fabric device. Under a foreign taint nothing is known once the attachments are gone.
    /// </summary>
    public PowerState Power =>
        IsCut ? PowerState.Off : _node.IsTainted && Attached.Count == 0 ? PowerState.Unknown : PowerState.On;

    /// <summary>Why detaching cannot show that the node is cut off, as the rest of a sentence; null when it can.</summary>
    public string? Objection =>
        Uncut.Count > 0
            ? "would keep access to storage: "
            + string.Join("; ", Uncut.Take(MaxNamed).Select(use => $"{use.Name} {use.Objection}"))
                + (Uncut.Count > MaxNamed ? $"; and {Uncut.Count - MaxNamed} more" : "")
        : _node.IsTainted && _node.Record is null
            ? "was tainted out of service before its volumes were checked, so it is not known what it had mounted"
        : Cuttable.Count == 0 ? "has no attached volumes, so there is nothing whose detachment could show that it is cut off"
        : null;

    /// <summary>Reads the pods and volumes of a node.</summary>
    public static async Task<NodeStorage> ReadAsync(KubeApi api, NodeObject node, IReadOnlyList<string> drivers)
    {
        var pods = await NodeWork.PodsAsync(api, node.Name).ConfigureAwait(false);
        var attachments = await NodeWork.AttachmentsAsync(api, node.Name).ConfigureAwait(false);
        var volumes = PodVolumes.HaveClaims(pods) ? await api.ListAsync("api/v1/persistentvolumes").ConfigureAwait(false) : [];
        return new NodeStorage(node, pods, attachments, volumes, drivers);
    }

    // The kubelet's last report outlives pods and attachments that were deleted without it.
    private IEnumerable<VolumeUse> InUse(IEnumerable<string> names) => names
        .GroupBy(name => name.StartsWith(CsiPrefix, StringComparison.Ordinal) ? name[CsiPrefix.Length..].Split('^')[0] : "")
        .SelectMany(driver => driver.Select(name => new VolumeUse(
            $"volume {name.Replace(',', ' ')}",
            driver.Count() > Cuttable.Count(attachment => attachment.Driver == driver.Key)
                ? "is in use, and not every such volume has an attachment of a cutting driver"
                : null)));
}
