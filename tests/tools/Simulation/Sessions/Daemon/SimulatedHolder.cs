using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Simulation.Sessions;

/// <summary>A holder under the policy <c>wait</c>, and its file.</summary>
internal sealed class SimulatedHolder(Registration name) : IHolder
{
    public Registration Name => name;

    public MemberId Member => name.Member;

    public HolderKey Key => new(new(name.Process.Id, name.Process.StartTicks), name.IsGuard, name.Process.Origin);

    public uint User => 0;

    public TimeSpan Linger => name.IsGuard ? TimeSpan.FromDays(49) : TimeSpan.Zero;

    public ProcessKey? HeirKey => null;

    public bool HasTimeout => false;

    /// <summary>Null until its lock server has named one.</summary>
    public SimulatedMark? Mark { get; set; }

    public bool IsIdle => Mark is { IsSet: true };
}
