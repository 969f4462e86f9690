using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The settings of one lock space at this lockd.</summary>
internal sealed record LockSpaceRules(Evidence RequiredEvidence, int ValueBlockSize, TimeSpan DeadlockInterval, int Weight)
{
    /// <summary>Applies the overrides that match, in their order.</summary>
    public static LockSpaceRules Of(LockdSettings settings, string space) => settings.Overrides
        .Where(each => SpaceNames.Matches(each.Pattern, space))
        .Aggregate(
            new LockSpaceRules(settings.RequiredEvidence, settings.ValueBlockSize, settings.DeadlockInterval, settings.Weight),
            (rules, each) => new LockSpaceRules(
                each.RequiredEvidence ?? rules.RequiredEvidence,
                each.ValueBlockSize ?? rules.ValueBlockSize,
                each.DeadlockInterval ?? rules.DeadlockInterval,
                each.Weight ?? rules.Weight));
}
