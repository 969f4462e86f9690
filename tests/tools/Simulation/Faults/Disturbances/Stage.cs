using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The steps that disturbances are made of. Each runs the world until it is done.</summary>
internal sealed class Stage(World world)
{
    private static readonly long s_step = SimTime.Ms(20);

    // A watchdog may have to be waited out, and a client may hold on for 10 s.
    private static readonly long s_recovery = SimTime.Seconds(90);

    public RandomStream Random { get; } = world.Stream("disturbances");

    /// <summary>What the operator has configured.</summary>
    public ClusterSettings Settings { get; private set; } = ClusterSettings.Default with { Timing = world.Plan.Timing };

    public long Tolerance => SimTime.Of(Settings.Timing.Tolerance);

    /// <summary>A daemon that hangs may still believe that it leads.</summary>
    public Daemon Leader => world.Members.First(machine => machine.Daemon is { Leads: true, Paused: false }).Daemon!;

    /// <summary>A true time that even the fastest clock measures as less than a span, and often only just.</summary>
    public long JustUnder(long span) => (long)(span / SimClock.FastestRate) - Random.LogMs(1, 500);

    public void Wait(long span, Action? look = null)
    {
        for (long end = world.Now + span; world.Now < end;)
        {
            world.RunUntil(Math.Min(end, world.Now + s_step));
            world.Checks.Disturbances.Inspect();
            look?.Invoke();
        }
    }

    /// <summary>Waits for what a promise demands within a bound.</summary>
    public void Expect(string promise, string what, long bound, Func<bool> isSo)
    {
        for (long end = world.Now + bound; !isSo(); Wait(s_step))
        {
            if (world.Now > end)
            {
                throw new ViolationException(promise, $"not within {SimTime.Text(bound)}: {what}");
            }
        }
    }

    /// <summary>Waits until the cluster is healthy, while an operator repairs distrusted devices.</summary>
    public void Settle()
    {
        long since = world.Now;
        Expect("L2", "the cluster is healthy again", s_recovery, () =>
        {
            world.Keeper.Tend();
            since = IsHealthy() ? since : world.Now;
            return world.Now - since > SimTime.Ms(500);
        });
        Expect("L4", "no healthy node is suspect", s_step, () => !Leader.Core.State.Nodes.Any(node => node.IsSuspect));
        Settings = Leader.Core.Settings;
        world.Checks.Disturbances.ProtectAll();
    }

    /// <summary>Returns in the very step in which the leader applies the change.</summary>
    public void Change(ClusterSettings settings)
    {
        Settings = settings;
        ClusterState state = Leader.Core.State;
        SettingsChange change = new() { BasedOn = state.Settings.Version, Settings = settings.ToSettings(), Who = "operator" };
        Leader.Submit(new Command { SettingsChange = change }, static _ => { });
        for (long end = world.Now + s_recovery; state.Settings.Version == change.BasedOn;)
        {
            if (!world.RunOne(end))
            {
                throw new ViolationException("L1", "a change of the settings is not committed");
            }
        }
    }

    public void ChangeTolerance(TimeSpan tolerance) =>
        Change(Settings with { Timing = Settings.Timing with { Tolerance = tolerance } });

    public void SetMaintenance(Machine machine, bool isOn)
    {
        NodeConfigure change = new() { Node = machine.Id.Value, Maintenance = isOn, Who = "operator" };
        Leader.Submit(new Command { NodeConfigure = change }, static _ => { });
        Wait(SimTime.Ms(200));
    }

    public void CutOff(Machine machine, long span, bool isOneWay = false)
    {
        uint[] others = [.. world.Members.Where(each => each != machine).Select(each => each.Number)];
        CutSet cut = Random.Chance(0.5) ? new([machine.Number], others) : new(others, [machine.Number]);
        world.Trace.Line(0, $"cut {cut} {(isOneWay ? "one way" : "both ways")} for {SimTime.Text(span)}");
        cut.Apply(world.Network, !isOneWay);
        world.After(span, () => cut.Undo(world.Network, !isOneWay));
    }

    /// <summary>How much later than the tolerance the second of two nodes acts: a turn, its gap, and a delay.</summary>
    public long TurnOfPair
    {
        get
        {
            TimeSpan turn = Settings.Timing.LeaseBound + TimeSpan.FromSeconds(2.8)
                + (world.Plan.FencingLevels * world.Plan.Fencing.AttemptDeadline);
            long length = Math.Max(SimTime.Of(turn), SimTime.Of(world.Plan.Quorum.TwoNodeDelay));
            long second = (long)((Tolerance + length) * Settings.Timing.ClockRateBound);
            return world.Plan.Quorum.TwoNode ? second - Tolerance + SimTime.Ms(800) : 0;
        }
    }

    public Machine Other(Machine machine) => (Machine)Victim.Other(world, Random, machine);

    private bool IsHealthy() =>
        OneRestart.IsWhole(world)
        && OneStandoff.IsWell(world)
        && Leader.Core.State.FeatureLevel >= FeatureLevels.Tolerance
        && world.Members.All(machine => !machine.Paused && !(machine.Watchdog?.Tolerated < Settings.Timing.Tolerance));
}
