using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// A departure is named by every start until all members have acknowledged one. The members that heard of it may fail before
/// they have recovered, or there may be none, and their successors must still replay what the departed member left.
/// </summary>
internal static class UnrecoveredDepartures
{
    /// <summary>
    /// Bounds what members that fail in every recovery pile up. The oldest are kept, because only they can have worked.
    /// </summary>
    public const int MaxKept = 1024;

    /// <summary>Records members that are proven stopped, and returns all that a start must name now.</summary>
    public static GroupMember[] Add(GroupRecord group, IEnumerable<GroupMember> stopped, uint featureLevel)
    {
        if (featureLevel < FeatureLevels.Rules || !AreKeptBy(group))
        {
            group.Unrecovered = [];
            return [.. stopped];
        }

        GroupMember[] all = [.. group.Unrecovered.UnionBy(stopped, member => member.Id).OrderBy(member => member.Id.Value)];
        group.Unrecovered = [.. all.Take(MaxKept)];

        // Only the kernel's members and services are told why one has departed.
        return group.IsService ? all : [.. all.Select(member => member with { Departure = DepartureCause.Unspecified })];
    }

    /// <summary>Marks a member that leaves by itself. It has finished its work, so its departure may be dropped.</summary>
    public static void NoteLeave(GroupRecord group, GroupMemberRecord record, GroupLeave leave, uint featureLevel)
    {
        if (featureLevel >= FeatureLevels.Rules && AreKeptBy(group) && !group.IsService && leave.Evidence == Evidence.None)
        {
            record.Member = record.Member with { Departure = DepartureCause.Left };
        }
    }

    /// <summary>Null unless a member of this kind would wipe out failures that another program has yet to recover.</summary>
    public static string? RefusalOf(GroupRecord group, string kind, uint featureLevel) =>
        featureLevel >= FeatureLevels.Rules
        && group.Unrecovered.Except(Inherited(group, kind)).Any(member => member.Departure != DepartureCause.Left)
            ? $"a failed member of group {group.Name} is not recovered; run a member of kind '{group.Kind}' first, "
                + "or choose another name"
            : null;

    /// <summary>What a member of this kind inherits from the former users of a name: nothing of another program.</summary>
    public static IReadOnlyList<GroupMember> Inherited(GroupRecord? former, string kind) =>
        former is null || (former.Kind.Length > 0 && kind.Length > 0 && former.Kind != kind) ? [] : former.Unrecovered;

    /// <summary>
    /// The cluster's own programs leave nothing to replay, and a kernel that mounts first replays every journal. A member that
    /// takes over locks concludes from a departure that they were kept until this start, so it must never hear of one twice.
    /// </summary>
    private static bool AreKeptBy(GroupRecord group) =>
        !group.IsKernelHeld && !GroupKinds.IsOwn(group.Kind) && !group.Members.Any(member => member.TakesInterim);
}
