using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>Many machines in one thread, with a virtual clock and a network between them.</summary>
/// <param name="timing">The cluster's timing.</param>
/// <param name="seed">Decides all random numbers.</param>
/// <param name="cpuClock">
/// The CPU time of this thread. Each input keeps its machine busy for the time that it really took, so a leader that is too slow
/// for its followers shows as one. With a constant clock, inputs take no time and a run is deterministic.
/// </param>
internal sealed class VirtualWorld(MembershipTiming timing, int seed, Func<TimeSpan> cpuClock)
{
    public static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(0.2);
    public static readonly TimeSpan Sync = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(10);

    private readonly PriorityQueue<(VirtualMachine Machine, Action Input), (long At, long Order)> _inputs = new();
    private long _order;

    public MembershipTiming Timing => timing;

    public Random Random { get; } = new(seed);

    public Func<TimeSpan> CpuClock => cpuClock;

    public MonotonicTime Now { get; private set; } = new(1_000_000_000);

    /// <summary>The machines that run, by node number.</summary>
    public Dictionary<uint, VirtualMachine> Machines { get; } = [];

    public Traffic Sent { get; set; }

    /// <summary>The newest choice of probers that any member has computed.</summary>
    public (ClusterState State, LogIndex Index, ProbeAssignment Result, TimeSpan Cost)? Assignment { get; set; }

    /// <summary>Whether the network drops what one node sends to another.</summary>
    public Func<uint, uint, bool> IsCut { get; set; } = static (_, _) => false;

    /// <summary>Called for each event on each machine.</summary>
    public Action<VirtualMachine, ClusterEvent> EventSeen { get; set; } = static (_, _) => { };

    public VirtualMachine? Leader => Machines.Values.FirstOrDefault(machine =>
        machine.Core.Log.Status is { IsLeader: true, BarrierCommitted: true } status && status.ConfirmedUntil > Now);

    public void PowerOff(uint node)
    {
        if (Machines.Remove(node, out VirtualMachine? machine))
        {
            machine.IsOff = true;
        }
    }

    public void At(MonotonicTime time, VirtualMachine machine, Action input) =>
        _inputs.Enqueue((machine, input), (MonotonicTime.Max(time, Now).Nanoseconds, _order++));

    public void Run(TimeSpan span)
    {
        MonotonicTime end = Now + span;
        while (_inputs.TryPeek(out _, out (long At, long Order) next) && next.At <= end.Nanoseconds)
        {
            Now = new MonotonicTime(next.At);
            (VirtualMachine machine, Action input) = _inputs.Dequeue();
            machine.Run(input);
        }

        Now = end;
    }

    /// <returns>How long it took, rounded up to 10 ms.</returns>
    /// <exception cref="TimeoutException">The condition did not hold in time.</exception>
    public TimeSpan RunUntil(string what, Func<bool> holds, double limitSeconds = 60)
    {
        MonotonicTime began = Now;
        while (!holds())
        {
            if ((Now - began).TotalSeconds > limitSeconds)
            {
                throw new TimeoutException($"waited {limitSeconds} s of virtual time in vain until {what}");
            }

            Run(s_lookEvery);
        }

        return Now - began;
    }
}
