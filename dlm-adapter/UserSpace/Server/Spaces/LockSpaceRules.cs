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
    /// <summary>The operator has chosen set-aside over the sessions that can't replay.</summary>
    public bool GivesUpSessions => this is { SetsAside: true, RequiredEvidence: > Evidence.LeaseExpired };

    /// <summary>
    /// Why these settings can't be used together; null if they can. A lockd that was set aside restarts in all its lock spaces,
    /// so a short pause of its node would get a paused client killed, or the node fenced (L5, L8).
    /// </summary>
    public static string? FindConflict(LockdSettings settings)
    {
        LateHolder ending = settings.Overrides.Select(each => each.LateHolder ?? LateHolder.Wait)
            .Append(settings.Holders.Action).FirstOrDefault(each => each != LateHolder.Wait, LateHolder.Wait);
        return ending != LateHolder.Wait && settings.Overrides.Any(each => each.SetsAside == true)
            ? $"silent-node=set-aside can't be used beside late-holder={ending.ToString().ToLowerInvariant()} "
                + "in any option, because a short pause of this node would end its paused clients. Remove one of the two."
            : null;
    }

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
