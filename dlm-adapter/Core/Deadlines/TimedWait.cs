namespace Cluster.Locks;

/// <summary>A request or conversion that can have a deadline in <see cref="WaitDeadlines"/>.</summary>
internal abstract class TimedWait
{
    /// <summary>Its place among the waits that have a deadline, plus one; 0 without one.</summary>
    public int DeadlineAt;

    public abstract bool IsConversion { get; }
}
