using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>One fence order while its agents are at work.</summary>
internal sealed class Attempt(FenceOrder order, Daemon executor, Machine target, MonotonicTime startedAt)
{
    private readonly int _executorBoot = executor.Machine.Boot;
    private readonly int _targetBoot = target.Boot;

    public FenceOrder Order { get; } = order;

    public Daemon Executor { get; } = executor;

    public Machine Target { get; } = target;

    public MonotonicTime StartedAt { get; } = startedAt;

    /// <summary>Whether the executor's machine runs again after a reboot that followed the order.</summary>
    public bool HasExecutorRebooted => Executor.Machine.IsOn && Executor.Machine.Boot != _executorBoot;

    /// <summary>Whether the target has booted since the order, and the executor still runs but is no member.</summary>
    public bool OutlivesTargetAtNonMember =>
        Target.Boot != _targetBoot && Executor.Alive && Executor.Core.Incarnation == Incarnation.None;

    /// <summary>What remains of its deadline, in true time, even on the fastest clock.</summary>
    public long TimeLeft =>
        (long)(Math.Max(0, SimTime.Of(Order.Deadline - (Executor.Machine.Clock.Now - StartedAt))) / SimClock.FastestRate);

    /// <summary>How many switches have not answered.</summary>
    public int Waiting { get; set; }

    /// <summary>Its daemon has let it give an order in its node's turn.</summary>
    public bool IsInTime { get; set; }

    /// <summary>Its daemon has told the agent to stop.</summary>
    public bool IsStopped { get; set; }

    /// <summary>The target is cut off or let in, and not switched.</summary>
    public bool Cuts { get; set; }

    /// <summary>The target was cut off, and nobody has seen it stopped.</summary>
    public bool IsAfterCut { get; set; }

    /// <summary>How far the executor's core was when the agent last found its process held up.</summary>
    public long BeatsAtPause { get; set; } = -1;

    /// <summary>Some switch claims a success of which nothing was seen.</summary>
    public bool Unproven { get; set; }

    public string Failure { get; set; } = "";

    /// <summary>The devices, as the executor had them configured when the attempt began.</summary>
    public IReadOnlyList<DeviceView> Devices { get; set; } = [];

    /// <summary>Null when it switches on.</summary>
    public TrustCheck? Trust { get; set; }

    /// <summary>The incarnation that it unfences, if that is its purpose.</summary>
    public Incarnation? Unfences { get; set; }

    public DeviceView DeviceOf(Bmc bmc) => Devices.First(device => device.Bmc == bmc);
}
