using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>A new cluster has its rules from its first lease: the baseline level and its settings are committed.</summary>
internal sealed class BootstrapChecker(World world) : Checker(world)
{
    private bool _hasRules;

    public override string Rule => "bootstrap";

    public override void Sending(Daemon from, PeerMessage message)
    {
        if (message is LeaseGrant)
        {
            Check(from);
        }
    }

    public override void Stepped(Daemon daemon)
    {
        // A restarted daemon reports a lease that has expired, whether or not its incarnation had one.
        if (!_hasRules && daemon.Core.LeaseDeadline > daemon.Machine.Clock.Now)
        {
            Check(daemon);
        }
    }

    /// <summary>The first lease is a leader's own or its grant, so the state that is judged is the leader's.</summary>
    private void Check(Daemon leader)
    {
        ClusterState state = leader.Core.State;
        uint baseline = Math.Min(FeatureLevels.Baseline, World.Plan.FeatureLevel);
        _hasRules |= state.Settings.Version > 0 && state.FeatureLevel >= baseline;
        if (!_hasRules)
        {
            Fail($"{leader.Machine.Name} grants a lease at feature level {state.FeatureLevel}, "
                + $"with version {state.Settings.Version} of the settings");
        }
    }
}
