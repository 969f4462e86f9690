using System.Globalization;
using System.Text.Json.Nodes;

namespace Cluster.Tests.KubernetesSimulator;

/// <summary>The objects that the server keeps, and the controllers that act on them. Not safe for concurrent calls.</summary>
internal sealed class ClusterObjects(ApiFaults faults)
{
    private const string OutOfService = "node.kubernetes.io/out-of-service";

    private readonly Dictionary<string, JsonObject> _nodes = [];
    private readonly List<JsonObject> _pods = [];
    private readonly List<JsonObject> _attachments = [];
    private readonly List<JsonObject> _volumes = [];
    private long _version = 1000;
    private int _made;
    private int _looks;

    public IReadOnlyCollection<JsonObject> Nodes => _nodes.Values;

    public IReadOnlyList<JsonObject> Pods => _pods;

    public IReadOnlyList<JsonObject> Volumes => _volumes;

    /// <summary>The attachments, after the controllers have had their turn.</summary>
    public IReadOnlyList<JsonObject> LookAtAttachments()
    {
        foreach (var (name, node) in _nodes)
        {
            // The attach/detach controller lets go of a volume when no pod uses it any more and the node is out of service.
            if (IsTainted(node) && !faults.NeverDetaches && !_pods.Exists(pod => NodeOf(pod) == name && !IsDaemon(pod)) && ++_looks >= faults.DetachTakes)
            {
                _attachments.RemoveAll(attachment => NodeOf(attachment) == name);
                if (faults.TaintIsTakenOff)
                {
                    node["spec"]!["taints"] = new JsonArray();
                    Touch(node);
                }
            }
        }

        return _attachments;
    }

    public JsonObject? Node(string name) => _nodes.GetValueOrDefault(name);

    public void AddNode(string name, string systemUuid, params string[] taints)
    {
        _nodes[name] = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Node",
            ["metadata"] = new JsonObject { ["name"] = name, ["uid"] = NewUid() },
            ["spec"] = new JsonObject
            {
                ["taints"] = new JsonArray([.. taints.Select(key => new JsonObject { ["key"] = key, ["effect"] = "NoSchedule" })]),
            },
            ["status"] = new JsonObject
            {
                ["nodeInfo"] = new JsonObject { ["systemUUID"] = systemUuid },
                ["conditions"] = new JsonArray(new JsonObject { ["type"] = "Ready", ["status"] = "Unknown" }),
            },
        };
        Touch(_nodes[name]);
    }

    public void AddPod(string node, string name, string? owner = null, bool mirror = false, JsonObject? volume = null)
    {
        var pod = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["name"] = name,
                ["namespace"] = "apps",
                ["uid"] = NewUid(),
                ["annotations"] = mirror ? new JsonObject { ["kubernetes.io/config.mirror"] = "x" } : [],
                ["ownerReferences"] = owner is null ? [] : new JsonArray(new JsonObject { ["kind"] = owner, ["name"] = "x" }),
            },
            ["spec"] = new JsonObject { ["nodeName"] = node, ["volumes"] = volume is null ? [] : new JsonArray(volume) },
        };
        _pods.Add(pod);
    }

    public void AddAttachment(string node, string name, string driver, bool hasFinalizer) => _attachments.Add(new JsonObject
    {
        ["metadata"] = new JsonObject
        {
            ["name"] = name,
            ["finalizers"] = hasFinalizer ? new JsonArray($"external-attacher/{driver.Replace('.', '-')}") : null,
        },
        ["spec"] = new JsonObject
        {
            ["nodeName"] = node,
            ["attacher"] = driver,
            ["source"] = new JsonObject { ["persistentVolumeName"] = $"pv-{name}" },
        },
        ["status"] = new JsonObject { ["attached"] = true },
    });

    public void AddVolume(string name, string claim, JsonObject spec)
    {
        spec["claimRef"] = new JsonObject { ["namespace"] = "apps", ["name"] = claim };
        _volumes.Add(new JsonObject { ["metadata"] = new JsonObject { ["name"] = name }, ["spec"] = spec });
    }

    public void Remove(string name)
    {
        _pods.RemoveAll(pod => (string)pod["metadata"]!["name"]! == name);
        _attachments.RemoveAll(attachment => (string)attachment["metadata"]!["name"]! == name);
    }

    /// <summary>Changes a node; false when the patch is for another version of it.</summary>
    public bool Patch(string name, JsonObject patch)
    {
        var node = _nodes[name];
        if (faults.Conflicts > 0)
        {
            faults.Conflicts--;
            Touch(node);
        }

        if (patch["metadata"]?["resourceVersion"] is { } wanted && (string)wanted! != (string)node["metadata"]!["resourceVersion"]!)
        {
            return false;
        }

        _nodes[name] = MergePatch.Apply(node, patch)!.AsObject();
        if (faults.UntaintsReadyNodes && (string?)_nodes[name]["status"]!["conditions"]![0]!["status"] == "True")
        {
            _nodes[name]["spec"]!["taints"] = new JsonArray();
        }

        Touch(_nodes[name]);
        return true;
    }

    /// <summary>Deletes a pod: 200, 404, or 409 when it is another one by that name.</summary>
    public int DeletePod(string name, string? uid)
    {
        var pod = _pods.Find(candidate => (string)candidate["metadata"]!["name"]! == name);
        if (pod is null)
        {
            return 404;
        }

        if (uid is not null && uid != (string)pod["metadata"]!["uid"]!)
        {
            return 409;
        }

        if (!faults.PodsStay)
        {
            _pods.Remove(pod);
            if (faults.Replacements > 0)
            {
                faults.Replacements--;
                AddPod(NodeOf(pod), name, "StatefulSet");
            }
        }

        return 200;
    }

    public static string NodeOf(JsonObject item) => (string)item["spec"]!["nodeName"]!;

    public static bool IsTainted(JsonObject node) =>
        (node["spec"]?["taints"] as JsonArray ?? []).Any(taint => (string?)taint!["key"] == OutOfService && (string?)taint["effect"] == "NoExecute");

    private static bool IsDaemon(JsonObject pod) =>
        pod["metadata"]!["ownerReferences"]!.AsArray().Any(owner => (string?)owner!["kind"] == "DaemonSet")
        || pod["metadata"]!["annotations"]!.AsObject().ContainsKey("kubernetes.io/config.mirror");

    private void Touch(JsonObject node) => node["metadata"]!["resourceVersion"] = (++_version).ToString(CultureInfo.InvariantCulture);

    private string NewUid() => $"00000000-0000-4000-8000-{++_made:d12}";
}
