using Cluster.Consensus;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// Answers each online and offline event exactly once, and by a deadline. The caller can't be killed while it waits, and holds
/// up every other mount and unmount of the node. A member is abandoned only here, when the kernel has no user of it.
/// </summary>
internal sealed class KernelEvents(TimeSpan joinTimeout, List<Effect> effects, ControllerMutation mutation)
{
    /// <summary>How long a newcomer may fail to reach the others, whose locking is stopped meanwhile.</summary>
    public static readonly TimeSpan ReachTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long an unmount waits for the leave, which needs quorum, and for the others to stop.</summary>
    public static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan s_replyTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_stopGrace = TimeSpan.FromMilliseconds(250);

    public void Online(Space space, MonotonicTime now)
    {
        End(space, KernelUse.Joining);
        (space.AnswerBy, space.IsAnsweredAhead) = (now + joinTimeout, false);
    }

    public void Offline(Space space, uint leaveValue, MonotonicTime now)
    {
        if (!space.IsAnsweredAhead)
        {
            space.Stop(effects);
        }

        space.HasRunningPeers = space.Nodes.Count > 1;
        if (Mutants.IsOn(mutation, ControllerMutation.ReleaseBeforePeersStop))
        {
            space.HasRunningPeers = false;
        }

        End(space, KernelUse.Releasing);
        (space.AnswerBy, space.LeaveValue) = (space.IsAnsweredAhead ? now : now + LeaveTimeout, leaveValue);
    }

    /// <summary>Ends what the kernel had of the lock space so far.</summary>
    public void End(Space space, KernelUse next)
    {
        space.MarkStopped();
        space.Use = next;
        space.Withdrawn.Clear();
        if (space.Nodes.Count > 0 || next == KernelUse.Joining)
        {
            space.Nodes.Clear();
            effects.Add(new KernelEffect.RemoveSpace(space.Name));
        }

        if (space.HasMember)
        {
            Abandon(space);
        }
    }

    public void Abandon(Space space)
    {
        if (!space.IsAbandoned)
        {
            (space.IsAbandoned, space.AdoptAt) = (true, MonotonicTime.DistantPast);
            effects.Add(new Effect.Close(space.Name));
        }
    }

    /// <summary>
    /// A mount is answered after its kernel has reached the other members, not at the start of the recovery: from the answer
    /// on, nothing can make it fail.
    /// </summary>
    public void PeersReached(Space space)
    {
        if (space is { Use: KernelUse.Joining, IsRunning: true })
        {
            space.Use = KernelUse.Mounted;
            effects.Add(new KernelEffect.Answer(space.Name));
        }
    }

    public void Refuse(Space space, MountError error, string reason)
    {
        space.Stop(effects);
        End(space, KernelUse.Released);
        effects.Add(new KernelEffect.Answer(space.Name, error, reason));
    }

    public void AnswerNow(Space space)
    {
        space.AnswerBy = MonotonicTime.DistantPast;
        if (space.Use == KernelUse.Joining)
        {
            Refuse(space, MountError.Stopping, "cluster-dlmd is stopping; mount again when it runs");
        }
    }

    public void Advance(Space space, MonotonicTime now)
    {
        if (Mutants.IsOn(mutation, ControllerMutation.NoMountDeadline) && space.Use == KernelUse.Joining)
        {
            space.AnswerBy = MonotonicTime.DistantFuture;
        }

        switch (space)
        {
            case { Use: KernelUse.Releasing } when !(space.HasMember || space.HasRunningPeers) || now >= space.AnswerBy:
                space.Use = KernelUse.Released;
                effects.Add(new KernelEffect.Answer(space.Name));
                break;
            case { Use: KernelUse.Releasing, HasMember: false }:
                // The answer lets the kernel close its connections. Linux 6.1 reopens one on which a peer's recovery still asks
                // for its status, and then waits three minutes for it to close.
                effects.Add(new Effect.CheckStopped(space.Name, space.Generation, now >= space.LeftAt + s_stopGrace));
                break;
            case { Use: KernelUse.Joining, IsRunning: false } when now >= space.AnswerBy:
                string waited = $"it waited {joinTimeout.TotalSeconds:0} s for {space.WaitsFor}";
                Refuse(space, MountError.TimedOut, $"{waited}; see clusterctl status");
                break;
            case { Use: KernelUse.Joining, IsRunning: true }:
                AwaitPeers(space, now - space.StartedAt);
                break;
        }
    }

    private void AwaitPeers(Space space, TimeSpan waited)
    {
        Peer[] others = [.. space.Nodes.Values.Where(peer => peer.Member != space.Member.Value)];
        if (others.Length == 0)
        {
            PeersReached(space);
        }
        else if (waited < ReachTimeout)
        {
            // A kernel that rejects a peer's reply (fsck beside a mount) looks like one that got none, but has a connection.
            // It reports its own error after the answer.
            string[]? addresses = waited < s_replyTimeout ? null : [.. others.Select(peer => peer.Address)];
            effects.Add(new Effect.CheckPeers(space.Name, addresses));
        }
        else
        {
            string peers = string.Join(", ", others.Select(peer => $"{peer.Name} at {peer.Address}"));
            string protocol = KernelAddress.Parse(others[0].Address).Protocol;
            string reason = $"the kernel did not reach all of {peers}; open {protocol} port {Peer.Port} on all nodes";
            Refuse(space, MountError.TimedOut, reason);
        }
    }
}
