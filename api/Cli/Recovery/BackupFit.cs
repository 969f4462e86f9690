using Cluster.Api.Cli.Http;
using Cluster.Api.Planning;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Recovery;

namespace Cluster.Api.Cli.Recovery;

/// <summary>Checks that an engine can run the cluster in a backup. A backup itself is the same for all engines.</summary>
internal static class BackupFit
{
    /// <exception cref="CliException">It can't; the message names every setting that is in the way.</exception>
    /// <exception cref="RecoveryException">The backup holds no state that this release understands.</exception>
    public static void Require(Backup backup, EngineTraits engine)
    {
        SavedState state = BackupContents.Parse(backup.State);
        int nodes = state.Nodes.Count;
        QuorumPolicy quorum = state.Settings?.Settings is { } given ? ClusterSettings.From(given).Quorum : new QuorumPolicy();
        string[] refusals =
        [
            .. EngineLimits.OfCluster(engine, quorum, nodes).Select(refusal => refusal.Why),
            .. state.Nodes.Select(node => EngineLimits.OfVotes(engine, node.Name, node.Votes)).OfType<string>(),
        ];
        if (refusals.Length > 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"The backup was not restored: {string.Join(". ", refusals)}. "
                    + "To move the cluster to this engine, change that in the running cluster and make a new backup.");
        }
    }
}
