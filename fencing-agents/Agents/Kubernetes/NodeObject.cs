using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A node as the API server has it.</summary>
internal sealed class NodeObject(JsonObject json)
{
    /// <summary>The taint by which Kubernetes lets go of a node that somebody vouches to be shut down.</summary>
    public const string OutOfService = "node.kubernetes.io/out-of-service";

    /// <summary>The names of the attachments of a cut. Earlier releases write and read only this, and check no driver.</summary>
    public const string NamesKey = "fencing.cluster/attached-volumes";

    /// <summary>Where the <see cref="CutRecord"/> is kept.</summary>
    public const string RecordKey = "fencing.cluster/cut-volumes";

    /// <summary>Where an attempt notes the storage that it could not cut, until the node is unfenced.</summary>
    public const string UncutKey = "fencing.cluster/uncut-volumes";

    /// <summary>Where it is kept that the cordon is ours.</summary>
    public const string Cordoned = "fencing.cluster/cordoned";

    /// <summary>Where the <see cref="TaintMark"/> is kept.</summary>
    public const string MarkKey = "fencing.cluster/fenced-boot";

    /// <summary>Where the last boot is kept in which a daemon saw it Ready.</summary>
    private const string ReadyBootKey = "fencing.cluster/ready-boot";

    private const string Shutdown = "nodeshutdown";

    public string Name => KubeApi.Text(json, "metadata", "name");

    public string Version => KubeApi.Text(json, "metadata", "resourceVersion");

    public string SystemUuid => KubeApi.Text(json, "status", "nodeInfo", "systemUUID");

    public string BootId => KubeApi.Text(json, "status", "nodeInfo", "bootID");

    /// <summary>The value of the taint that evicts its pods, or that <see cref="Taint"/> will give it.</summary>
    public string TaintValue => Evicting is { } taint ? KubeApi.Text(taint, "value") : Shutdown;

    /// <summary>The mark of a taint that a daemon has set; null without a taint, and under any other.</summary>
    public TaintMark? Mark =>
        TaintMark.Parse(KubeApi.Text(json, "metadata", "annotations", MarkKey)) is { } mark
        && KubeApi.Text(Evicting, "timeAdded") == mark.Since
            ? mark
            : null;

    public bool HasForeignTaint => Evicting is not null && Mark is null;

    private JsonNode? Evicting => Taints().FirstOrDefault(taint => IsOurs(taint) && KubeApi.Text(taint, "effect") == "NoExecute");

    public bool IsCordoned => json["spec"]?["unschedulable"] is JsonValue value && value.TryGetValue(out bool yes) && yes;

    public bool IsTainted => Taints().Any(IsOurs);

    /// <summary>The cut that is under way or done; null when there is none, or its taint was removed since.</summary>
    public CutRecord? Record =>
        CutRecord.Parse(KubeApi.Text(json, "metadata", "annotations", RecordKey)) is { } record
        && Taints().Any(taint => IsOurs(taint) && KubeApi.Text(taint, "timeAdded") == record.Since)
            ? record
            : null;

    /// <summary>What earlier attempts could not cut.</summary>
    public string[] Uncut => KubeApi.Text(json, "metadata", "annotations", UncutKey).Split(',', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The attachable volumes that the kubelet last reported as mounted, or about to be.</summary>
    public IEnumerable<string> VolumesInUse => (json["status"]?["volumesInUse"] as JsonArray ?? []).Select(name => KubeApi.Text(name));

    /// <summary>Whether the kubelet is heard; that it is not tells of the network as much as of the node.</summary>
    public bool IsReady => ReadyCondition.Text(json, "status") == "True";

    public bool WasReady => BootId.Length > 0 && KubeApi.Text(json, "metadata", "annotations", ReadyBootKey) == BootId;

    /// <summary>The patch that makes <see cref="WasReady"/> true. It names the boot, so it may apply to any version.</summary>
    public JsonObject NoteReady() =>
        new() { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [ReadyBootKey] = BootId } } };

    /// <summary>The patch that cordons it.</summary>
    public JsonObject Cordon() => Patch(IsCordoned ? [] : new JsonObject { [Cordoned] = "true" }, new JsonObject { ["unschedulable"] = true });

    /// <summary>The patch that cordons it, taints it and keeps which volumes were attached.</summary>
    public JsonObject Cut(CutRecord record)
    {
        var annotations = new JsonObject
        {
            [NamesKey] = string.Join(',', record.Attachments.Select(attachment => attachment.Name)),
            [RecordKey] = record.Text,
            [UncutKey] = null,
        };
        if (!IsCordoned)
        {
            annotations[Cordoned] = "true";
        }

        var taints = new JsonArray([.. Taints().Where(taint => !IsOurs(taint)).Select(taint => taint!.DeepClone())]);
        taints.Add((JsonNode)NewTaint(record.Since));
        return Patch(annotations, new JsonObject { ["unschedulable"] = true, ["taints"] = taints });
    }

    /// <summary>The patch that taints it. Under a foreign taint it only confirms that the node is as it was read.</summary>
    public JsonObject Taint(TaintMark mark) => HasForeignTaint
        ? Patch(new JsonObject { [MarkKey] = null }, [])
        : Patch(
            new JsonObject { [MarkKey] = mark.Text },
            new JsonObject { ["taints"] = new JsonArray([.. OtherTaints(), NewTaint(mark.Since)]) });

    /// <summary>The patch that takes back <see cref="Taint"/>, for a node that has a <see cref="Mark"/>.</summary>
    public JsonObject Untaint() =>
        Patch(new JsonObject { [MarkKey] = null }, new JsonObject { ["taints"] = new JsonArray([.. OtherTaints()]) });

    /// <summary>The patch that notes what could not be cut.</summary>
    public JsonObject NoteUncut(IEnumerable<string> names) => Patch(new JsonObject { [UncutKey] = string.Join(',', names) }, []);

    /// <summary>The patch that takes back what <see cref="Cut"/> and <see cref="Cordon"/> did.</summary>
    public JsonObject Release()
    {
        var kept = Taints().Where(taint => !IsOurs(taint) || Mark is not null);
        var spec = new JsonObject { ["taints"] = new JsonArray([.. kept.Select(taint => taint!.DeepClone())]) };
        if (json["metadata"]?["annotations"]?[Cordoned] is not null)
        {
            spec["unschedulable"] = null;
        }

        return Patch(new JsonObject { [NamesKey] = null, [RecordKey] = null, [UncutKey] = null, [Cordoned] = null }, spec);
    }

    // Taints are one list to the API server: a patch replaces all of them, so it must not apply to another state than was read.
    private JsonObject Patch(JsonObject annotations, JsonObject spec) => new()
    {
        ["metadata"] = new JsonObject { ["resourceVersion"] = Version, ["annotations"] = annotations },
        ["spec"] = spec,
    };

    private JsonArray Taints() => json["spec"]?["taints"] as JsonArray ?? [];

    private IEnumerable<JsonNode> OtherTaints() => Taints().Where(taint => taint != Evicting).Select(taint => taint!.DeepClone());

    private static JsonObject NewTaint(string since) =>
        new() { ["key"] = OutOfService, ["value"] = Shutdown, ["effect"] = "NoExecute", ["timeAdded"] = since };

    private static bool IsOurs(JsonNode? taint) => KubeApi.Text(taint, "key") == OutOfService;
}
