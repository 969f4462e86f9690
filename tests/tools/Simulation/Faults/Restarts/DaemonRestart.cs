using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An orderly restart of clusterd, beside any other faults. The next daemon may come too late.</summary>
internal sealed class DaemonRestart : MembershipFault
{
    public override string Name => "daemon-restart";

    public override double Rarity => 0.5;

    public override double Share => 1;

    /// <summary>Prepares the restart as the runtime does, and calls it off if that takes too long.</summary>
    /// <param name="world">The world.</param>
    /// <param name="daemon">The daemon that is to end.</param>
    /// <param name="grace">What it announces.</param>
    /// <param name="away">When the next one starts.</param>
    /// <param name="exited">Runs once it has ended.</param>
    public static void Begin(World world, Daemon daemon, TimeSpan grace, long away, Action? exited = null)
    {
        long giveUp = world.Now + SimTime.Seconds(5);
        daemon.IsPreparingRestart = true;
        daemon.Input(now => daemon.Core.PrepareRestart(grace, now));
        Look();

        void Look() => world.After(SimTime.Ms(20), () =>
        {
            if (!daemon.Alive)
            {
                return;
            }

            var progress = daemon.Core.RestartProgressAt(daemon.Machine.Clock.Now);
            if (daemon.Paused || (progress.WaitsFor is not null && world.Now < giveUp))
            {
                Look();
            }
            else if ((progress.Refusal?.Reason ?? progress.WaitsFor) is { } why)
            {
                world.Trace.Line(daemon.Machine.Number, $"calls its restart off: {why}");
                daemon.IsPreparingRestart = false;
                daemon.Input(now => daemon.Core.PrepareRestart(TimeSpan.Zero, now));
            }
            else
            {
                daemon.IsAnnounced = true;
                TimeSpan announced = TimeSpan.FromMilliseconds(Math.Ceiling(grace.TotalMilliseconds));
                daemon.Machine.OrderlyExit = (daemon, daemon.Machine.Clock.Now + announced);
                daemon.Machine.RestartPoint = daemon.Core.RestartPointAt(daemon.Machine.Clock.Now);
                daemon.Machine.CrashProcess(away, inOrder: true);
                exited?.Invoke();
            }
        });
    }

    protected override void Strike(World world, RandomStream random)
    {
        if (Victim.Any(world, random).Daemon is { IsPreparingRestart: false } daemon)
        {
            Begin(world, daemon, TimeSpan.FromSeconds(random.Between(1, 4)), Within(world, random.LogMs(20, 6_000)));
        }
    }
}
