namespace Cluster.Fencing.Watchdog;

/// <summary>What whoever looks for poison pills on shared devices tells whoever pets the watchdog. Read from any thread, without waiting.</summary>
public interface IPillGuard
{
    /// <summary>Whether a pill for this machine was read: it is to be stopped, and never petted again.</summary>
    bool IsPoisoned { get; }

    /// <summary>Whether a majority of the devices was read lately enough, from the beginning of each read on, and no pill was there.</summary>
    bool ReadsMajority(TimeSpan now);
}
