using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What each fence device has shown about each node (S9); the rules are <see cref="TrustRules"/>.</content>
public sealed partial class ClusterState
{
    /// <summary>
    /// The state can't know when a device leaves a daemon's file, so it keeps only the newest records of a node.
    /// </summary>
    private const int MaxFileDevicesOfANode = 64;

    private bool HasTrust => FeatureLevel >= FeatureLevels.EarnedEvidence;

    /// <summary>Whether a device must unfence the node's newest incarnation, and has not done so in this configuration.</summary>
    internal bool LacksUnfencing(NodeRecord node, DeviceKey device) =>
        HasTrust
        && !device.IsOfFile
        && Topology.FindDevice(device.Name) is { Config.UnfencesAtJoin: true }
        && TrustRules.Find(node, device).UnfencedIncarnation != node.Incarnation.Value;

    private bool LacksUnfencing(NodeRecord node) =>
        node is { State: NodeLifeState.Up, IsArbiter: false }
        && Topology.UnfencingOf(node).Any(name => LacksUnfencing(node, DeviceKey.Of(Topology.FindDevice(name)!)));

    private CommandOutcome ApplyDeviceReport(DeviceReport report)
    {
        TakeNotes(report.Notes);
        return Accepted();
    }

    private void TakeNotes(IEnumerable<DeviceNote> notes)
    {
        foreach (DeviceNote note in HasTrust ? notes : [])
        {
            bool isPresent = note.IsOfFile || Topology.FindDevice(note.Device)?.Version == note.Version;
            if (!isPresent || !Enum.IsDefined(note.Standing) || FindNode(new NodeId(note.Target)) is not { } node)
            {
                continue;
            }

            DeviceTrust trust = TrustRules.Find(node, DeviceKey.Of(note));
            if (!TrustRules.IsOutdated(note, node, trust))
            {
                Put(node, TrustRules.After(trust, note));
                RenewReadiness([node]);
            }
        }
    }

    private static void Put(NodeRecord node, DeviceTrust trust)
    {
        List<DeviceTrust> all = [.. node.DeviceTrust.Where(other => DeviceKey.Of(other) != DeviceKey.Of(trust)), trust];
        if (all.Count(each => each.IsOfFile) > MaxFileDevicesOfANode)
        {
            all.RemoveAt(all.FindIndex(each => each.IsOfFile));
        }

        node.DeviceTrust = all;
    }

    /// <summary>
    /// A device was changed or removed. Where it still selects the same machine, what it has shown stays: a longer timeout must
    /// not cost the evidence for a node that is off. Configuring it again is how an operator answers a disproof.
    /// </summary>
    private void CarryTrust(FenceDeviceRecord former, FenceDeviceRecord? next)
    {
        foreach (NodeRecord node in _nodes.Values)
        {
            DeviceTrust trust = TrustRules.Find(node, DeviceKey.Of(former)).Clone();
            node.DeviceTrust = [.. node.DeviceTrust.Where(other => DeviceKey.Of(other) != DeviceKey.Of(former))];
            if (next is null
                || trust.Standing is DeviceStanding.StandingUnseen or DeviceStanding.StandingDisproved
                || former.IsDisprovedFor(node.Name))
            {
                continue;
            }

            if (TrustRules.SelectAlike(former, next, node.Name) || Breaks(MembershipMutations.TrustChangedDevices))
            {
                trust.Version = next.Version;

                // A running member is unfenced again after every change. For one that is down that is too late.
                trust.UnfencedIncarnation = node.State == NodeLifeState.Up ? 0 : trust.UnfencedIncarnation;
                Put(node, trust);
            }
        }
    }

    private bool IsDisprovedForAny(FenceDeviceRecord device) =>
        _nodes.Values.Any(node => TrustRules.Find(node, DeviceKey.Of(device)).Standing == DeviceStanding.StandingDisproved);

    /// <summary>The ledger knows devices of a file only by the names that their executor reported.</summary>
    private static void DisproveFileDevices(NodeRecord node, string names)
    {
        string[] devices = StoredText.Devices(names);
        foreach (DeviceTrust trust in node.DeviceTrust.Where(each => each.IsOfFile && devices.Contains(each.Device)))
        {
            Put(node, TrustRules.After(trust, new DeviceNote { Standing = DeviceStanding.StandingDisproved }));
        }
    }

    /// <summary>A device that was changed after the operation was opened may have acted in its former configuration.</summary>
    private void NoteUnfenced(NodeRecord node, FenceOperation operation, bool isUnread)
    {
        foreach (string name in HasTrust && node.State == NodeLifeState.Up ? operation.Attempts[^1].Devices : [])
        {
            if (Topology.FindDevice(name) is { Config.UnfencesAtJoin: true } device && device.Version < operation.Id.Value)
            {
                DeviceTrust trust = TrustRules.Find(node, DeviceKey.Of(device)).Clone();
                trust.UnfencedIncarnation = node.Incarnation.Value;
                DeviceNote seen = new() { Standing = DeviceStanding.StandingSeenOn, HasLease = true };
                Put(node, isUnread ? trust : TrustRules.After(trust, seen));
                RenewReadiness([node]);
            }
        }
    }

    /// <summary>
    /// Marks the members that a new or changed fabric device has yet to unfence; the leader opens the operations.
    /// </summary>
    private void RequireUnfencing()
    {
        foreach (NodeRecord node in _nodes.Values)
        {
            node.AwaitsUnfencing |= LacksUnfencing(node);
        }
    }
}
