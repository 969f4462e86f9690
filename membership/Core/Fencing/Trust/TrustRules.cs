using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Promise S9: a device's "off" is evidence for a node only if that device, in its present configuration, has been seen to
/// report that node as on. A device that can't tell the two apart (an unused outlet, a missing key) never gets that far.
/// </summary>
internal static class TrustRules
{
    /// <summary>What the state records of a device for a node; an empty record if nothing.</summary>
    public static DeviceTrust Find(NodeRecord node, DeviceKey key)
    {
        foreach (DeviceTrust trust in node.DeviceTrust)
        {
            if (DeviceKey.Of(trust) == key)
            {
                return trust;
            }
        }

        return new DeviceTrust { Device = key.Name, IsOfFile = key.IsOfFile, Version = key.Version };
    }

    /// <summary>
    /// Whether a reading of "on" says nothing any more: the node has restarted, or the device was doubted since.
    /// </summary>
    public static bool IsOutdated(DeviceNote note, NodeRecord node, DeviceTrust trust) =>
        note.Standing == DeviceStanding.StandingSeenOn
        && (note.TargetIncarnation != node.Incarnation.Value || note.AsOf < trust.DoubtedAt);

    /// <summary>The record after an observation; the same object if nothing changes.</summary>
    public static DeviceTrust After(DeviceTrust trust, DeviceNote note)
    {
        DeviceTrust next = trust.Clone();
        if (note.Standing != DeviceStanding.StandingSeenOn)
        {
            // The doubts are numbered by weight: a lighter one never replaces a heavier one.
            next.Standing = note.Standing > trust.Standing ? note.Standing : trust.Standing;
            next.OnlyIncarnation = 0;

            // Probes repeat what they find; that must not make the log grow.
            bool isRepeated = next.Standing == trust.Standing && note.HasLease;
            next.DoubtedAt = isRepeated ? trust.DoubtedAt : Math.Max(trust.DoubtedAt, note.AsOf);
        }
        else if (trust.Standing <= DeviceStanding.StandingOffUnfinished
            || (note.HasLease && trust.Standing == DeviceStanding.StandingOffWhileRunning))
        {
            bool lasts = !note.IsForIncarnation
                && (note.HasLease || trust is { Standing: DeviceStanding.StandingSeenOn, OnlyIncarnation: 0 });
            next.Standing = DeviceStanding.StandingSeenOn;
            next.OnlyIncarnation = lasts ? 0 : note.TargetIncarnation;
        }

        return next.Equals(trust) ? trust : next;
    }

    /// <summary>Why the record does not let the device prove the node's newest incarnation stopped; null if it does.</summary>
    public static Distrust? Judge(DeviceTrust trust, NodeRecord node) => trust.Standing switch
    {
        DeviceStanding.StandingSeenOn when trust.OnlyIncarnation == 0 || trust.OnlyIncarnation == node.Incarnation.Value => null,
        DeviceStanding.StandingOffUnfinished => Distrust.Unfinished(node.Name),
        DeviceStanding.StandingOffWhileRunning => Distrust.OffWhileRunning(node.Name),
        DeviceStanding.StandingDisproved => Distrust.Disproved(node.Name),
        _ => Distrust.Unseen(node.Name),
    };

    /// <summary>
    /// Whether two configurations of a device reach the same thing for a node: only timing and other nodes differ.
    /// </summary>
    public static bool SelectAlike(FenceDeviceRecord one, FenceDeviceRecord other, string node) =>
        one.Config.Agent == other.Config.Agent
        && one.Config.Parameters.Equals(other.Config.Parameters)
        && one.Matcher.ListedByDevice == other.Matcher.ListedByDevice
        && one.PlugsOf(node).SequenceEqual(other.PlugsOf(node));

    /// <summary>Whether a device stays in use for a node, and unfences it in the same way.</summary>
    public static bool UnfenceAlike(FenceDeviceRecord one, FenceDeviceRecord other, NodeRecord node) =>
        one.Config.Disabled == other.Config.Disabled
        && one.Config.UnfencesAtJoin == other.Config.UnfencesAtJoin
        && one.Config.OnRunsOnTarget == other.Config.OnRunsOnTarget
        && one.Matcher.Match(node) == other.Matcher.Match(node);
}
