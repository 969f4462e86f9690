using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>What it takes to repeat a try.</summary>
internal readonly record struct TryTerms(LockMode Mode, LockFlags Flags, WaitTerms Wait, ValueContents Value)
{
    /// <summary>The weakest mode that the try accepts.</summary>
    public LockMode Weakest =>
        LockFlagRules.Alternate(Mode, Flags) is var other && LockCompatibility.Covers(Mode, other) ? other : Mode;
}
