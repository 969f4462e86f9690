using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Matrix;

/// <summary>What <c>clusterctl status</c> shows on a machine, by the daemon's real projection and advice.</summary>
internal static class NodeStatus
{
    /// <returns>Null if its daemon does not answer.</returns>
    public static ClusterDocument? Of(World world, Machine machine)
    {
        if (machine.Daemon is not { Paused: false } daemon)
        {
            return null;
        }

        (ClusterNode node, MonotonicTime now) = (daemon.Core, machine.Clock.Now);
        ClusterDocument known = new ClusterProjection("matrix", machine.Id, world.Plan.Fencing).Copy(node, node.State, now)();
        ClusterDocument status = Advisor.Judge(known, new LocalFacts
        {
            Now = DateTime.UnixEpoch.AddMilliseconds(Daemon.WallClockMs(world.Now)),
            Timing = node.Settings.Timing,
            SinceQuorum = node.LeaderSeenAt == MonotonicTime.DistantPast ? null : now - node.LeaderSeenAt,
            Peers = node.State.Nodes.ToDictionary(peer => peer.Id.Value, peer => LinkTo(peer, daemon)),
            Votes = node.State.Voters.ToDictionary(voter => voter.Value, node.State.VotesOf),
            Quorum = node.IsQuorate(now) ? null : QuorumFacts.Of(node, "data", now),
            FlappingLinks = node.FlappingLinks(now),
            Condition = machine.Units!.Lockd.Condition,
        });
        return world.Mutant.Shell switch
        {
            ShellMistake.SayHealthy => status with { Healthy = true },
            ShellMistake.GiveNoRemedy =>
                status with { Attention = [.. status.Attention.Select(each => each with { Remedy = "" })] },
            _ => status,
        };
    }

    /// <summary>What <c>clusterctl forecast NODE</c> shows on the daemon that knows most; null if none has quorum.</summary>
    public static NodeForecastDocument? Forecast(World world, Machine target)
    {
        foreach (Machine machine in world.Members.OrderByDescending(each => each.Daemon?.Core.State.AppliedIndex.Value))
        {
            if (machine.Daemon is not { Alive: true, Paused: false, Core: var node })
            {
                continue;
            }

            var facts = ForecastFacts.Of(node, machine.Id, world.Plan.Fencing, machine.Clock.Now);
            if (world.Mutant.Shell == ShellMistake.ForecastWithoutTwoNodeMode)
            {
                facts = facts with { Settings = facts.Settings with { Quorum = facts.Settings.Quorum with { TwoNode = false } } };
            }

            ForecastQuestion question = new() { Node = target.Name };
            ForecastDocument all = ForecastProjection.Copy(node.State, ServiceProjection.Copy(node.State, ""), facts, question)();
            if (!all.Stale)
            {
                return all.Nodes.SingleOrDefault();
            }
        }

        return null;
    }

    /// <summary>The causes for which it advises anything but patience.</summary>
    public static string[] Advised(ClusterDocument? status) =>
    [
        .. from item in status?.Attention ?? []
           where item.Remedy.Length > 0 && !item.Remedy.StartsWith("wait:", StringComparison.Ordinal)
           select item.Cause ?? "",
    ];

    private static PeerLinkStatus LinkTo(NodeRecord peer, Daemon daemon)
    {
        TimeSpan? silence = daemon.SilenceOf(peer.Id.Value);
        bool isHeard = silence < daemon.Core.Settings.Timing.Lease;
        return new PeerLinkStatus(peer.Id, peer.Name, isHeard, isHeard, null, 0, 0, 0, [], 0, 0) { SilentFor = silence };
    }
}
