using System.Text.RegularExpressions;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <summary>The operator does what the status advises where the cluster waits for a node, and nothing else.</summary>
internal sealed class Remedies(World world, Terminal terminal)
{
    private readonly List<Machine> _confirmed = [];

    /// <summary>The operator has switched it off for good, and has confirmed that.</summary>
    public bool IsConfirmed(Machine machine) => _confirmed.Contains(machine);

    /// <summary>Confirms each absent machine, or starts a stopped one, if a present one's status advises that.</summary>
    /// <returns>Whether there was one.</returns>
    public bool CarryOut(IReadOnlyList<MachineObservation> seen)
    {
        bool hasStarted = false;
        foreach (MachineObservation absent in seen.Where(each => each.IsAbsent))
        {
            Machine target = world.Members.First(each => each.Name == absent.Name);
            if (AdviserOf($"clusterctl confirm {target.Name} ") is { } adviser)
            {
                Confirm(target, adviser);
            }
            else if (absent is { IsStopped: true, FaultLasts: false, HasNoVote: false }
                && AdviserOf($@"start clusterd on (n\d+, )*{target.Name}\b") is not null)
            {
                Start(target);
                hasStarted = true;
            }
        }

        return hasStarted || _confirmed.Count > 0;

        Machine? AdviserOf(string remedy) => world.Members.FirstOrDefault(each =>
            seen.Any(other => other.Name == each.Name && !other.IsAbsent)
            && NodeStatus.Of(world, each)?.Attention.Any(item => Regex.IsMatch(item.Remedy, remedy)) == true);
    }

    private static void Start(Machine stopped)
    {
        if (stopped.IsOn)
        {
            stopped.PowerOff("the operator reboots it");
        }

        stopped.PowerOn("as the status advises");
    }

    /// <summary>As <c>clusterctl confirm</c>, which needs no quorum on one of two nodes.</summary>
    private void Confirm(Machine target, Machine adviser)
    {
        _confirmed.Add(target);
        target.IsBroken = true;
        if (target.IsOn)
        {
            target.PowerOff("the operator makes sure that it is off");
        }

        terminal.Wait(3);
        if (adviser.Daemon is { } daemon && !daemon.Core.IsQuorate(adviser.Clock.Now))
        {
            daemon.ConfirmPeer(target);
            return;
        }

        NodeRecord node = terminal.State.FindNode(target.Id)!;
        world.Checks.Facts.Confirmed(node.Incarnation.Value);
        FenceConfirm word = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, Who = Terminal.Who };
        terminal.Ask(() => new Command { FenceConfirm = word }, seconds: 10);
    }
}
