using Cluster.Consensus;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Loop;

/// <summary>Logs that a node's disk was rolled back, and when this one has caught up. On the loop's thread.</summary>
internal sealed partial class RollbackLog(NodeId self, ILogger logger)
{
    private IReadOnlyList<NodeId> _logged = [];

    public void Observe(ClusterNode node)
    {
        IReadOnlyList<NodeId> present = node.Log.RolledBack;
        if (ReferenceEquals(present, _logged))
        {
            return;
        }

        foreach (NodeId id in present.Except(_logged))
        {
            if (id == self)
            {
                RolledBack(logger);
            }
            else
            {
                string name = node.State.FindNode(id)?.Name ?? $"node {id.Value}";
                PeerRolledBack(logger, name);
            }
        }

        if (_logged.Contains(self) && !present.Contains(self))
        {
            CaughtUp(logger);
        }

        _logged = present;
    }

    [LoggerMessage(
        1095,
        LogLevel.Warning,
        "This node's data folder was rolled back: it lacks log entries that it had acknowledged. The node does not vote until it "
            + "has caught up. If there is no leader, start the other voters. If no old copy was restored, check the disk")]
    private static partial void RolledBack(ILogger logger);

    [LoggerMessage(1096, LogLevel.Information, "This node has caught up after the rollback, and may vote again")]
    private static partial void CaughtUp(ILogger logger);

    [LoggerMessage(1097, LogLevel.Warning, "The data folder of {Node} was rolled back. It does not vote until it has caught up")]
    private static partial void PeerRolledBack(ILogger logger, string node);
}
