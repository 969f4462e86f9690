using Cluster.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The settings of one lock space at this lockd.</summary>
internal sealed record LockSpaceRules(
    Evidence RequiredEvidence,
    int ValueBlockSize,
    TimeSpan DeadlockInterval,
    int Weight,
    TimeSpan NoticeTimeout,
    HolderPolicy Holders,
    bool MovesTrees = true,
    bool SetsAside = false)
{
    /// <summary>The operator has chosen set-aside over the sessions that can't replay, whose end gets nothing killed.</summary>
    public bool GivesUpSessions =>
        this is { SetsAside: true, RequiredEvidence: > Evidence.LeaseExpired, Holders.Action: LateHolder.Wait };

    /// <summary>Applies the overrides that match, in their order.</summary>
    public static LockSpaceRules Of(LockdSettings settings, string space) => settings.Overrides
        .Where(each => SpaceNames.Matches(each.Pattern, space))
        .Aggregate(
            new LockSpaceRules(
                settings.RequiredEvidence,
                settings.ValueBlockSize,
                settings.DeadlockInterval,
                settings.Weight,
                settings.NoticeTimeout,
                settings.Holders,
                settings.MovesTrees),
            (rules, each) => new LockSpaceRules(
                each.RequiredEvidence ?? rules.RequiredEvidence,
                each.ValueBlockSize ?? rules.ValueBlockSize,
                each.DeadlockInterval ?? rules.DeadlockInterval,
                each.Weight ?? rules.Weight,
                each.NoticeTimeout ?? rules.NoticeTimeout,
                new HolderPolicy(each.LateHolder ?? rules.Holders.Action, each.HolderTimeout ?? rules.Holders.Timeout),
                each.MovesTrees ?? rules.MovesTrees,
                each.SetsAside ?? rules.SetsAside));
}
