using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L3: nobody is switched off for what is over. An agent asks nothing more of a switch once the life that it works for has lost its lease, as somebody else may have done the work and the target may be back; and
/// of two nodes that lost each other none once it has heard the other again, unless it has spared it three times already and no quorum came of that.
/// </summary>
internal sealed class StaleOrderChecker(World world) : Checker(world)
{
    private const int MostSparedInVain = 3;

    private readonly SortedDictionary<(uint Machine, int Life, uint Attempt), int> _wordsBefore = [];
    private readonly SortedDictionary<(uint Machine, int Life), int> _sparedInVain = [];

    public override string Rule => "L3";

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        if (order.Operation.Value == 0)
        {
            _wordsBefore[(executor.Machine.Number, executor.Life, order.Attempt)] = executor.WordsOf(World.Machines.First(machine => machine.Name == order.Target).Id.Value);
        }
    }

    /// <summary>From here on the order runs to its end, also at the level's other switches.</summary>
    public override void Reached(FenceOrder order, Daemon executor) =>
        _wordsBefore.Remove((executor.Machine.Number, executor.Life, order.Attempt));

    public override void CalledBack(Daemon executor) =>
        _sparedInVain[(executor.Machine.Number, executor.Life)] = SparedInVain(executor) + 1;

    public override void Stepped(Daemon daemon)
    {
        if (SparedInVain(daemon) > 0 && daemon.Machine.Clock.Now < QuorumUntil(daemon.Core))
        {
            _sparedInVain.Remove((daemon.Machine.Number, daemon.Life));
        }
    }

    private static MonotonicTime QuorumUntil(ClusterNode node) => node.Log.Status is { IsLeader: true } status ? status.ConfirmedUntil : node.LeaseDeadline;

    private int SparedInVain(Daemon daemon) => _sparedInVain.GetValueOrDefault((daemon.Machine.Number, daemon.Life));

    public override void Asking(FenceOrder order, Daemon executor, Machine target)
    {
        if (order.Action != AttemptAction.SwitchOff)
        {
            return;
        }

        if (order.Operation.Value == 0)
        {
            if (SparedInVain(executor) < MostSparedInVain
                && executor.WordsOf(target.Id.Value) > _wordsBefore.GetValueOrDefault((executor.Machine.Number, executor.Life, order.Attempt), int.MaxValue))
            {
                Fail($"{executor.Machine.Name} has {target.Name} switched off by its own attempt {order.Attempt}, and has heard it since that was ordered");
            }

            return;
        }

        // A leader that is no member has no lease, and nobody takes its place before its agent's time is over.
        bool isMembers = executor.Core.State.FindOperation(order.Operation)?.Attempts.ElementAtOrDefault((int)order.Attempt - 1) is { ExecutorIncarnation.Value: > 0 };
        bool leads = executor.Core.Log.Status is { IsLeader: true } status && executor.TickedAt < status.ConfirmedUntil;

        // Nor can a third node take over from one of two.
        bool isOneOfTwo = executor.Core.Settings.Quorum.TwoNode && executor.Core.Log.Configuration.PartnerOf(executor.Machine.Id) == target.Id;
        if (isMembers && !leads && !isOneOfTwo && executor.TickedAt >= executor.Core.LeaseDeadline)
        {
            Fail($"{executor.Machine.Name} has {target.Name} switched off by attempt {order.Operation}.{order.Attempt}, and its lease has ended");
        }
    }
}
