namespace Cluster.Fencing.Watchdog;

/// <summary>What decides whether a node may go on living, read at one moment.</summary>
/// <param name="IsMember">Whether it is a member of the cluster now.</param>
/// <param name="LeaseEndsAt">When its lease ends, by the clock that the petting goes by; null when its present life never had one, and so can never have held anything.</param>
/// <param name="LostLife">Whether a life of this process ended other than by its own farewell. What it held may still run on this machine.</param>
/// <param name="LoopBeats">Grows while the core decides things; null before there is a core.</param>
public readonly record struct WatchdogVitals(bool IsMember, TimeSpan? LeaseEndsAt, bool LostLife, long? LoopBeats)
{
    /// <summary>Before the node is anything: it holds nothing.</summary>
    public static WatchdogVitals Unborn { get; }

    /// <summary>Whether nothing on this machine can hold anything in the cluster's name.</summary>
    public bool HoldsNothing => !LostLife && (!IsMember || LeaseEndsAt is null);
}
