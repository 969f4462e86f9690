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
        return all;
    }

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
