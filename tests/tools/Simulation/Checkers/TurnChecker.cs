using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L9: two nodes never have orders to switch each other off under way at once. An order is under way until its deadline, whatever
/// its agent reports, unless its target has lost its power since. An order against a machine that was seen to be off is harmless.
/// </summary>
internal sealed class TurnChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<(uint By, uint Target), (long Until, int Boot)> _orders = [];

    public override string Rule => "L9";

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        (ClusterNode core, Machine own) = (executor.Core, executor.Machine);
        Machine target = World.Machines.First(machine => machine.Name == order.Target);
        if (order is not { Action: AttemptAction.SwitchOff, Sign: null }
            || !target.IsOn
            || !core.Settings.Quorum.TwoNode
            || core.Log.Configuration.PartnerOf(own.Id) != target.Id
            || core.State.FeatureLevel < FeatureLevels.Rules)
        {
            return;
        }

        if (_orders.TryGetValue((target.Number, own.Number), out var other) && World.Now < other.Until && own.Boot == other.Boot)
        {
            string left = SimTime.Text(other.Until - World.Now);
            Fail($"{own.Name} has {target.Name} switched off while that node's order may act for {left} more");
        }

        // The deadline passes on the executor's clock, which may be the fastest.
        double seconds = order.Deadline.TotalSeconds / Math.Sqrt(core.Settings.Timing.ClockRateBound);
        _orders[(own.Number, target.Number)] = (World.Now + SimTime.Seconds(seconds), target.Boot);
    }
}
