namespace Cluster.Membership;

/// <summary>What the replicated devices and topology say of one target.</summary>
/// <param name="IsNamed">Whether any of them names it: then they decide, and the daemons' own configuration files don't.</param>
/// <param name="Levels">The levels that can be used, in ascending order.</param>
/// <param name="Unusable">Why levels can't be used, in words.</param>
/// <param name="Unfencing">The devices that must let it in before it may hold anything, by name.</param>
internal sealed record TargetPlan(bool IsNamed, IReadOnlyList<FenceLevel> Levels, IReadOnlyList<string> Unusable, IReadOnlyList<string> Unfencing)
{
    /// <summary>
    /// Enabled devices that name it but are in no usable level. They are probed, as a change may put them to use.
    /// </summary>
    public IReadOnlyList<string> Spare { get; init; } = [];
}
