namespace Cluster.Fencing.Watchdog;

/// <summary>How a watchdog is doing, for people.</summary>
/// <param name="Identity">What the driver says it is.</param>
/// <param name="Timeout">After which time without being petted it resets the machine.</param>
/// <param name="SincePet">How long ago it was petted.</param>
/// <param name="WorstGap">The longest time between two pets so far, while it was to be petted.</param>
/// <param name="Verdict">Whether it is petted, and why not.</param>
/// <param name="Pets">How often it was petted.</param>
public sealed record WatchdogStatus(string Identity, TimeSpan Timeout, TimeSpan SincePet, TimeSpan WorstGap, PetVerdict Verdict, long Pets)
{
    /// <summary>How much time is left before the machine is reset if nobody pets again.</summary>
    public TimeSpan Margin => Timeout - SincePet;

    /// <summary>Whether it is being petted.</summary>
    public bool IsPetted => PettingRule.Allows(Verdict);
}
