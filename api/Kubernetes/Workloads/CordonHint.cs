using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Reports cordoned Nodes to the core, so that a drained worker is not fenced for stopping its kubelet.</summary>
internal static class CordonHint
{
    public static Task GiveAsync(WorkloadContext context, IReadOnlyList<KubeNode> nodes, CancellationToken cancellation)
    {
        HashSet<string> cordoned = [.. nodes.Where(node => node.IsCordoned).Select(node => MemberNames.Of(node.Name))];
        bool IsCordoned(string member) => cordoned.Contains(MemberNames.Of(context.Configuration.NodeOf(member)));
        return context.Runtime.ReadAsync(
            (core, _) =>
            {
                core.NoteCordoned([.. core.State.Nodes.Where(node => IsCordoned(node.Name)).Select(node => node.Id)]);
                return true;
            },
            cancellation);
    }
}
