namespace Cluster.Membership;

/// <summary>
/// The questions that the rules ask about a node's standing, which follows from its state, its silence and the planned work on
/// it. A rule asks one of these in place of combining the flags of <see cref="NodeRecord"/> by itself.
/// </summary>
public static class NodeStanding
{
    extension(NodeRecord node)
    {
        /// <summary>It is a member, and not suspect.</summary>
        public bool IsHeard => node.State == NodeLifeState.Up && !node.IsSuspect;

        /// <summary>It is a member whose daemon is suspect or restarting, so an answer from it may be late.</summary>
        public bool IsAwaited => node.IsSuspect || node.IsRestarting;

        /// <summary>It is a member whose daemon is expected to answer now.</summary>
        public bool IsSteady => node.State == NodeLifeState.Up && !node.IsAwaited;

        /// <summary>It is a member that is not being drained.</summary>
        public bool TakesWork => node.State == NodeLifeState.Up && !node.IsDraining;

        /// <summary>Its maintenance is in effect, so its silence is waited for. A pending one spares nothing.</summary>
        public bool IsSpared => node.IsMaintained && !node.IsMaintenancePending;

        /// <summary>It is suspect during its maintenance, even a pending one, and may be silent beyond the tolerance.</summary>
        public bool IsSilentInMaintenance => node.IsSuspect && node.IsMaintained;
    }
}
