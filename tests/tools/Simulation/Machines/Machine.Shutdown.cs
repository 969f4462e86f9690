using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <content>What the service manager and the daemon's shell do at <c>poweroff</c>.</content>
internal sealed partial class Machine
{
    /// <summary>Stops the lock managers and unmounts, until the next boot.</summary>
    public void StopServices()
    {
        _stopping = true;
        Kernel?.Remount(SimTime.Seconds(3_600));
        foreach (ToyLockHolder holder in _processes.ToArray())
        {
            holder.Leave();
        }
    }

    /// <param name="stopped">Called once the machine is off, if its daemon has exited cleanly.</param>
    /// <param name="isForced">The daemon exits as soon as it has left, as after <c>leave --force</c>.</param>
    public void ShutDown(Action stopped, bool isForced = false)
    {
        if (Daemon is not { } daemon)
        {
            return;
        }

        _world.Trace.Line(Number, $"shuts down");
        StopServices();
        ClusterNode core = daemon.Core;
        long? askedAt = null;
        Poll();

        void Poll()
        {
            if (!daemon.Alive)
            {
                return;
            }

            if (askedAt is null && !core.IsInGroup)
            {
                askedAt = _world.Now;
                NodeLeave leave = new() { Node = Id.Value, Incarnation = core.Incarnation.Value, MarksStranded = true };
                daemon.Submit(new Command { NodeLeave = leave }, static _ => { });
            }

            bool mayExit = core.HasLeft
                ? isForced || (core.MayEnd && core.EndVoting(Clock.Now) is not (VoteStage.Voting or VoteStage.Settling))
                : _world.Now > askedAt + SimTime.Seconds(5) && core.MayStopStranded;
            if (mayExit)
            {
                PowerOff("it has shut down");
                stopped();
            }
            else
            {
                _world.After(SimTime.Ms(20), Poll);
            }
        }
    }
}
