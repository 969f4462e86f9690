using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A Node as it was read, and the calls that release its workload. A taint applies only to that very version.</summary>
public sealed class KubeNode
{
    private readonly KubeApi _api;
    private readonly NodeObject _seen;
    private readonly JsonObject _json;
    private List<JsonObject> _pods = [];

    /// <summary>Wraps a Node that was read through <paramref name="api"/>.</summary>
    public KubeNode(KubeApi api, JsonObject json) => (_api, _json, _seen) = (api, json, new NodeObject(json));

    /// <summary>Its name.</summary>
    public string Name => _seen.Name;

    /// <summary>The machine's UUID, as its kubelet last reported it.</summary>
    public string SystemUuid => _seen.SystemUuid;

    /// <summary>The boot in which its kubelet last reported.</summary>
    public string BootId => _seen.BootId;

    /// <summary>Whether its condition Ready is true.</summary>
    public bool IsReady => _seen.IsReady;

    /// <summary>Whether Kubernetes has stopped hearing its kubelet.</summary>
    public bool IsUnheard => ReadyCondition.Text(_json, "status") == "Unknown";

    /// <summary>Whether its kubelet reports a graceful node shutdown.</summary>
    public bool IsShuttingDown => ReportsShutdown(_json);

    /// <summary>Whether its kubelet reports that the container runtime is down or hangs, as with a failed disk.</summary>
    public bool HasLostRuntime => Reports(_json, "container runtime is down") || Reports(_json, "PLEG is not healthy");

    /// <summary>When its kubelet last reported its status, by that machine's clock.</summary>
    public DateTimeOffset? ReportedAt =>
        DateTimeOffset.TryParse(ReadyCondition.Text(_json, "lastHeartbeatTime"), CultureInfo.InvariantCulture, out var time)
            ? time
            : null;

    /// <summary>Whether it is out of service, whoever set the taint.</summary>
    public bool IsTainted => Mark is not null || HasForeignTaint;

    /// <summary>Whether <see cref="NoteReadyAsync"/> has found it Ready in its present boot.</summary>
    public bool WasReady => _seen.WasReady;

    /// <summary>Whether it is unschedulable.</summary>
    public bool IsCordoned => _seen.IsCordoned;

    /// <summary>Null unless it has an out-of-service taint that a daemon has set.</summary>
    public TaintMark? Mark => _seen.Mark;

    /// <summary>Whether it has an out-of-service taint of a person or of another program.</summary>
    public bool HasForeignTaint => _seen.HasForeignTaint;

    /// <summary>Reads all Nodes.</summary>
    public static async Task<IReadOnlyList<KubeNode>> ListAsync(KubeApi api)
    {
        ArgumentNullException.ThrowIfNull(api);
        var nodes = await api.ListAsync("api/v1/nodes", NodeWork.Trim).ConfigureAwait(false);
        return nodes.ConvertAll(json => new KubeNode(api, json));
    }

    /// <summary>Whether a Node's kubelet reports a graceful node shutdown.</summary>
    public static bool ReportsShutdown(JsonObject node) => Reports(node, "node is shutting down");

    /// <summary>Reads, in one round trip, a Node and those of its pods that the taint evicts, StatefulSets' first.</summary>
    public static async Task<(KubeNode? Node, IReadOnlyList<KubePod> Pods)> ReadAsync(KubeApi api, string name)
    {
        ArgumentNullException.ThrowIfNull(api);
        var (reading, listing) = (api.GetAsync(NodeWork.PathOf(name)), NodeWork.PodsAsync(api, name));
        await Task.WhenAll(reading, listing).ConfigureAwait(false);
        if (await reading.ConfigureAwait(false) is not { } json)
        {
            return (null, []);
        }

        var node = new KubeNode(api, json) { _pods = await listing.ConfigureAwait(false) };
        return (node, NodeWork.Evicted(api, node._pods, node._seen));
    }

    /// <summary>The rights that the service account lacks for all this, as in "patch nodes".</summary>
    public static async Task<IReadOnlyList<string>> MissingRightsAsync(KubeApi api) =>
        await AccessReview.MissingToReleaseAsync(api).ConfigureAwait(false);

    /// <summary>Whether a machine with these identities can't be this Node's.</summary>
    public bool IsOtherThan(IReadOnlyList<string> identities) =>
        MachineIdentity.Judge(SystemUuid, new KnownMachine(identities, "", [])).Verdict == ProbeVerdict.Bad;

    /// <summary>If it is Ready, records that on the Node, once for each boot.</summary>
    public Task NoteReadyAsync() =>
        IsReady && !WasReady ? _api.MergeAsync(NodeWork.PathOf(Name), _seen.NoteReady()) : Task.CompletedTask;

    /// <summary>Makes sure that it is tainted out of service; false if it has changed since it was read.</summary>
    public Task<bool> TaintAsync(ulong operation) => _api.MergeAsync(
        NodeWork.PathOf(Name),
        _seen.Taint(new TaintMark(Mark?.Since ?? KubeApi.Timestamp(_api.ServerTime), operation, BootId)));

    /// <summary>
    /// Does to a Ready Node from <see cref="ReadAsync"/> what the node controller does 50 s later; false if anything has changed
    /// since it was read. The pods come first, because that controller marks them only if it has changed the Node itself.
    /// </summary>
    public async Task<bool> MarkNotReadyAsync()
    {
        var marked = await Task.WhenAll(_pods.Select(pod => new KubePod(_api, pod).MarkNotReadyAsync())).ConfigureAwait(false);
        return Array.TrueForAll(marked, each => each)
            && await ReadyCondition.SetAsync(_api, NodeWork.PathOf(Name), _json, "Unknown", "NodeStatusUnknown")
                .ConfigureAwait(false);
    }

    /// <summary>Removes a daemon's taint; false if it has none, or has changed since it was read.</summary>
    public async Task<bool> UntaintAsync() =>
        Mark is not null && await _api.MergeAsync(NodeWork.PathOf(Name), _seen.Untaint()).ConfigureAwait(false);

    /// <summary>Names the pods and attachments that are left from before the taint.</summary>
    public async Task<IReadOnlyList<string>> LeftoversAsync()
    {
        var pods = NodeWork.Evicted(_api, await NodeWork.PodsAsync(_api, Name).ConfigureAwait(false), _seen);
        var attachments = await NodeWork.AttachmentsAsync(_api, Name).ConfigureAwait(false);
        return
        [
            .. pods.Select(pod => pod.Description),
            .. attachments.Where(each => !IsInUse(each)).Select(each => $"attachment {Attachment.From(each).Name}"),
        ];
    }

    // A pod that tolerates the taint keeps its volume. The kubelet calls that PREFIX/DRIVER^HANDLE, and Kubernetes names the
    // attachment by a hash of handle, driver and Node.
    private bool IsInUse(JsonObject json)
    {
        var attachment = Attachment.From(json);
        var prefix = $"kubernetes.io/csi/{attachment.Driver}^";
        return KubeApi.Text(json, "metadata", "deletionTimestamp").Length == 0 && _seen.VolumesInUse
            .Where(volume => volume.StartsWith(prefix, StringComparison.Ordinal))
            .Select(volume => SHA256.HashData(Encoding.UTF8.GetBytes($"{volume[prefix.Length..]}{attachment.Driver}{Name}")))
            .Any(hash => attachment.Name == $"csi-{Convert.ToHexStringLower(hash)}");
    }

    private static bool Reports(JsonObject node, string text) =>
        ReadyCondition.Text(node, "message").Contains(text, StringComparison.Ordinal);
}
