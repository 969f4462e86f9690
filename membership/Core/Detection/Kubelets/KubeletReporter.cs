using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Publishes this node's kubelet where its join has not: it joined at a lower feature level, or has resumed with another one.
/// </summary>
internal sealed class KubeletReporter(MembershipOptions options, ClusterState state)
{
    private ulong _request;

    /// <param name="own">This node while it is a member; null otherwise.</param>
    /// <param name="submit">Brings a command to the leader.</param>
    public void Tick(NodeRecord? own, Func<Command, ulong> submit)
    {
        if (_request == 0 && own is not null && own.Kubelet != options.Kubelet && state.FeatureLevel >= FeatureLevels.Tolerance)
        {
            NodeKubelet report = new() { Node = own.Id.Value, Incarnation = own.Incarnation.Value, Endpoint = options.Kubelet };
            _request = submit(new Command { NodeKubelet = report });
        }
    }

    /// <summary>A request of this node is decided.</summary>
    public void Answered(ulong request) => _request = request == _request ? 0 : _request;
}
