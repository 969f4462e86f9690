using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// Takes a lock space through its group's generations. The kernel demands that all nodes have stopped before any starts, and
/// that a node be removed only when it can't write any more (S3). A generation starts only on that evidence. Each member then
/// stops and configures its kernel and acknowledges; the group's Ready is the barrier after which all start.
/// </summary>
internal sealed class Generations(
    uint self, CommsTable comms, Withdrawals withdrawals, List<Effect> effects, ControllerMutation mutation)
{
    public void Stopped(Space space, GroupChange.Stopped stopped, MonotonicTime now)
    {
        space.Stop(effects);
        space.Departure = stopped.Departed.Count > 0 ? stopped.Reason : space.Departure;

        if (Mutants.IsOn(mutation, ControllerMutation.StartBeforeFencing) && stopped.Departed.Count > 0 && space.Nodes.Count > 0)
        {
            Peer[] departed = [.. space.Nodes.Values.Where(peer => stopped.Departed.Contains(new MemberId(peer.Member)))];
            Array.ForEach(departed, comms.RemoveFailed);
            SetNodes(space, [.. space.Nodes.Values.Except(departed)]);
            space.Start(now, effects);
        }
    }

    /// <summary>
    /// Configures before the barrier, not after it: a kernel drops the connection of a node that has no comms entry yet, and
    /// the caller would wait 5 s before it asks again.
    /// </summary>
    /// <returns>Why the members can't work together, or null. Then the newcomer must leave instead of acknowledging.</returns>
    public string? Started(Space space, GroupChange.Started started, MonotonicTime now)
    {
        space.Stop(effects);
        (space.Generation, space.Departure) = (started.Generation, null);
        Peer[] failed = [.. started.Departed.Where(member => member.Departure != DepartureCause.Left).Select(Peer.Of)];

        if (Mutants.IsOn(mutation, ControllerMutation.CommsLeftInPlace))
        {
            failed = [];
        }

        Array.ForEach(failed, comms.RemoveFailed);
        withdrawals.Note(space, started.Departed.Where(member => member.Node.Value != self));
        Peer[] members = [.. started.Members.Select(Peer.Of)];
        string? problem = Peer.AddressProblem(members);
        if (problem is not null || members.Any(comms.IsOutdated))
        {
            return problem; // Either way another generation follows.
        }

        foreach (Peer peer in members.Where(peer => peer.Node != self))
        {
            comms.Ensure(peer);
        }

        if (space.Nodes.Count == 0)
        {
            effects.Add(new KernelEffect.SetId(space.Name, SpaceNames.IdOf(space.Name)));
        }

        SetNodes(space, members);
        space.Configured = started.Generation;

        if (Mutants.IsOn(mutation, ControllerMutation.StartBeforeBarrier))
        {
            space.Start(now, effects);
        }

        return null;
    }

    /// <summary>Starts a lock space that has passed the barrier.</summary>
    public void Advance(Space space, MonotonicTime now)
    {
        if (space is { IsReady: true, IsRunning: false } && withdrawals.TryPrepareStart(space))
        {
            space.Start(now, effects);
        }
    }

    // By member, not by node: one that has left and come back has lost its locks and its part of the directory.
    private void SetNodes(Space space, Peer[] members)
    {
        Peer[] gone = [.. space.Nodes.Values.Where(old => !members.Any(peer => peer.Member == old.Member))];

        if (Mutants.IsOn(mutation, ControllerMutation.RejoinUnnoticed))
        {
            gone = [.. gone.Where(old => !members.Any(peer => peer.Node == old.Node))];
        }

        foreach (Peer old in gone)
        {
            space.Nodes.Remove(old.Node);
            effects.Add(new KernelEffect.RemoveNode(space.Name, old.Node, withdrawals.ReleaseRecoverOf(space, old.Node)));
        }

        foreach (Peer peer in members)
        {
            if (space.Nodes.TryAdd(peer.Node, peer))
            {
                effects.Add(new KernelEffect.AddNode(space.Name, peer.Node));
            }
        }
    }
}
