using System.Collections.Concurrent;
using Cluster.Fencing;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>
/// The boot that each worker's Node last had before a fence attempt began. A power-off ends that boot too, even if no daemon
/// joined in it. Boot ids have no order, so only such a sighting tells it from a boot after the power-off. It is thread-safe.
/// </summary>
internal sealed class EarlierBoots
{
    private readonly ConcurrentDictionary<string, string> _boots = new(StringComparer.Ordinal);

    /// <summary>The workers whose evidence can only come from an attempt that has not begun.</summary>
    public static Worker[] Unfenced(ClusterState state) =>
    [
        .. Worker.AllOf(state)
            .Where(worker => state.OpenOperation(new(worker.Id), new(worker.Incarnation))?.Running is null),
    ];

    public string? Of(string member) => _boots.GetValueOrDefault(member);

    /// <param name="nodes">All Nodes.</param>
    /// <param name="unfenced">Must have been read after the Nodes.</param>
    /// <param name="nodeOf">Names a member's Node.</param>
    public void Note(IReadOnlyList<KubeNode> nodes, Worker[] unfenced, Func<string, string> nodeOf)
    {
        foreach (Worker worker in unfenced)
        {
            // Without a common boot, only a UUID that no clone shares ties the Node to the machine.
            string name = nodeOf(worker.Name);
            if (nodes.FirstOrDefault(each => each.Name == name) is { } node
                && node.BootId != worker.BootId
                && worker.Identities.Any(identity => MachineIdentity.AreSame(identity, node.SystemUuid))
                && nodes.Count(each => each.SystemUuid == node.SystemUuid) == 1)
            {
                _boots[worker.Name] = node.BootId;
            }
            else
            {
                _boots.TryRemove(worker.Name, out _);
            }
        }
    }
}
