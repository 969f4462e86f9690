using Cluster.Locks.Hosting;

namespace Cluster.Simulation.Sessions;

/// <summary>An idle mark that outlives its lock server.</summary>
internal sealed class SimulatedMark : IIdleMark
{
    public bool IsSet { get; private set; }

    public void Set(bool isIdle) => IsSet = isIdle;

    public void Remove() => IsSet = false;
}
