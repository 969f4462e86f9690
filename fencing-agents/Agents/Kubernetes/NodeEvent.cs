using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>An Event that <c>kubectl describe node</c> shows.</summary>
/// <param name="Node">The Node's name.</param>
/// <param name="Reason">What happened, as one word.</param>
/// <param name="At">When it happened.</param>
/// <param name="Message">The same in a sentence.</param>
/// <param name="IsWarning">Whether it is of the type Warning.</param>
public sealed record NodeEvent(string Node, string Reason, DateTimeOffset At, string Message, bool IsWarning)
{
    /// <summary>Where Kubernetes keeps the Events of objects without a namespace.</summary>
    internal const string Namespace = "default";

    /// <summary>Creates it, unless another daemon has: its name follows from the Node, the reason and the time.</summary>
    public Task CreateAsync(KubeApi api)
    {
        ArgumentNullException.ThrowIfNull(api);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Node}/{Reason}"));
        var name = $"clusterd.{At.ToUnixTimeMilliseconds()}.{Convert.ToHexStringLower(hash, 0, 8)}";
        return api.TryCreateAsync($"api/v1/namespaces/{Namespace}/events", new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Event",
            ["metadata"] = new JsonObject { ["name"] = name },

            // The kubelet gives the name as the uid too, and kubectl looks for that.
            ["involvedObject"] = new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Node", ["name"] = Node, ["uid"] = Node },
            ["source"] = new JsonObject { ["component"] = "clusterd" },
            ["type"] = IsWarning ? "Warning" : "Normal",
            ["reason"] = Reason,
            ["message"] = Message,
            ["firstTimestamp"] = KubeApi.Timestamp(At),
            ["lastTimestamp"] = KubeApi.Timestamp(At),
            ["count"] = 1,
        });
    }
}
