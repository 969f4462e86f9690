using Cluster.Consensus;

namespace Cluster.Runtime.Loop;

/// <summary>When the core is to be run at the latest, if nothing comes before.</summary>
/// <param name="Due">The moment; one in the past means at once.</param>
/// <param name="IsLight">Whether that will be so little work that the pulse thread may do it (<see cref="ILoopCore.TicksAreLight"/>).</param>
internal readonly record struct NextTick(MonotonicTime Due, bool IsLight = false)
{
    /// <summary>The loop is not to sleep.</summary>
    public static NextTick AtOnce { get; } = new(MonotonicTime.DistantPast);
}
