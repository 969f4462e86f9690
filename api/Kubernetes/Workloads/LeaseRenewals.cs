using Cluster.Fencing.Http;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Finds the kubelets that renew their Leases. Only a change counts, since the time is that of another clock.</summary>
internal sealed class LeaseRenewals
{
    private Dictionary<string, string> _times = [];
    private volatile string? _failure;

    /// <summary>Why the last read of a Lease failed; null if it did not.</summary>
    public string? Failure => _failure;

    /// <returns>Those of the Nodes that were named in the previous call too, and have renewed since.</returns>
    public async Task<string[]> ReadAsync(Func<KubeApi> begin, IEnumerable<string> nodes)
    {
        (string Node, string Time)[] read =
            await Task.WhenAll(nodes.Distinct().Select(node => ReadOneAsync(begin, node))).ConfigureAwait(false);
        string[] renewed =
            [.. read.Where(each => _times.GetValueOrDefault(each.Node, each.Time) != each.Time).Select(each => each.Node)];
        _times = read.Where(each => each.Time.Length > 0).ToDictionary(each => each.Node, each => each.Time);
        return renewed;
    }

    private async Task<(string Node, string Time)> ReadOneAsync(Func<KubeApi> begin, string node)
    {
        string before = _times.GetValueOrDefault(node, "");
        try
        {
            string path = $"apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{node}";
            var lease = await begin().GetAsync(path).ConfigureAwait(false);
            _failure = null;
            return (node, lease is null ? before : KubeApi.Text(lease, "spec", "renewTime"));
        }
        catch (HttpFailure error)
        {
            _failure = error.Message;
            return (node, before);
        }
    }
}
