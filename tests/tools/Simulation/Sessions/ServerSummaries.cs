using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>Publishes a server's lock summaries: in advance as lockd does, and as its daemon does after its end.</summary>
internal sealed class ServerSummaries(World world, LockMember member)
{
    private Daemon? _asked;

    // As with silent-node=set-aside.
    private bool SetsAside => world.Plan.Seed % 8 == 5;

    private Daemon? Ready =>
        member.Process.Machine.Daemon is { Paused: false, Core.State.FeatureLevel: >= FeatureLevels.Summaries } own ? own : null;

    public void Tick()
    {
        if (Ready is not { } daemon || _asked == daemon)
        {
            return;
        }

        Machine machine = member.Process.Machine;
        bool isMaintained = daemon.Core.State.FindNode(machine.Id) is { IsMaintained: true };
        if (member.Core.NextSummary(isMaintained || SetsAside, machine.Clock.Now) is { } next)
        {
            _asked = daemon;
            daemon.Submit(
                CommandOf(new() { Serial = next.Serial, Summary = next.Text }),
                outcome => world.After(0, () => member.Process.Receive(() => Answered(daemon, outcome))));
        }
    }

    public void End()
    {
        member.Core.Summary!.Freeze();
        world.After(SimTime.Seconds(3), PublishLast);
    }

    private void PublishLast()
    {
        if (member.Process.HoldingClients().Length > 0)
        {
            Ready?.Submit(CommandOf(new() { Summary = member.Core.Summary!.Text, IsFinal = true }), static _ => { });
        }
    }

    private void Answered(Daemon daemon, CommandOutcome outcome)
    {
        if (_asked != daemon)
        {
            return;
        }

        _asked = null;
        if (outcome.Accepted)
        {
            member.Step(member.Core.ConfirmSummary);
        }
    }

    private Command CommandOf(GroupSummarize given)
    {
        (given.Group, given.Member) = (member.Process.Group, member.Core.Self.Value);
        return new Command { GroupSummarize = given };
    }
}
