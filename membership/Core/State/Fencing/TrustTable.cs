using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// What each fence device has shown about each node (S9). It is kept in <see cref="NodeRecord.DeviceTrust"/> and saved with the
/// node; the rules are <see cref="TrustRules"/>.
/// </summary>
internal sealed class TrustTable(StateContext context, NodeTable nodes, ReadinessTable readiness, FenceTopology topology)
{
    /// <summary>
    /// The state can't know when a device leaves a daemon's file, so it keeps only the newest records of a node.
    /// </summary>
    private const int MaxFileDevicesOfANode = 64;

    /// <summary>Whether a device must unfence the node's newest incarnation, and has not done so in this configuration.</summary>
    public bool LacksUnfencing(NodeRecord node, DeviceKey device) =>
        context.HasTrust
        && !device.IsOfFile
        && topology.FindDevice(device.Name) is { Config.UnfencesAtJoin: true }
        && TrustRules.Find(node, device).UnfencedIncarnation != node.Incarnation.Value;

    public bool LacksAnyUnfencing(NodeRecord node) =>
        node is { State: NodeLifeState.Up, IsArbiter: false }
        && topology.UnfencingOf(node).Any(name => LacksUnfencing(node, DeviceKey.Of(topology.FindDevice(name)!)));

    public CommandOutcome Report(DeviceReport report)
    {
        TakeNotes(report.Notes);
        return context.Accepted();
    }

    public void TakeNotes(IEnumerable<DeviceNote> notes)
    {
        foreach (DeviceNote note in context.HasTrust ? notes : [])
        {
            bool isPresent = note.IsOfFile || topology.FindDevice(note.Device)?.Version == note.Version;
            if (!isPresent || !Enum.IsDefined(note.Standing) || nodes.Find(new NodeId(note.Target)) is not { } node)
            {
                continue;
            }

            DeviceTrust trust = TrustRules.Find(node, DeviceKey.Of(note));
            if (!TrustRules.IsOutdated(note, node, trust))
            {
                Put(node, TrustRules.After(trust, note));
                readiness.Renew([node]);
            }
        }
    }

    /// <summary>
    /// A device was changed or removed. Where it still selects the same machine, what it has shown stays: a longer timeout must
    /// not cost the evidence for a node that is off. Configuring it again is how an operator answers a disproof.
    /// </summary>
    public void Carry(FenceDeviceRecord former, FenceDeviceRecord? next)
    {
        foreach (NodeRecord node in nodes.All)
        {
            DeviceTrust trust = TrustRules.Find(node, DeviceKey.Of(former)).Clone();
            node.DeviceTrust = [.. node.DeviceTrust.Where(other => DeviceKey.Of(other) != DeviceKey.Of(former))];
            if (next is null
                || trust.Standing is DeviceStanding.StandingUnseen or DeviceStanding.StandingDisproved
                || former.IsDisprovedFor(node.Name))
            {
                continue;
            }

            bool selectsAlike = TrustRules.SelectAlike(former, next, node.Name);
            if (Mutants.IsOn(context.Mutations, MembershipMutations.TrustChangedDevices))
            {
                selectsAlike = true;
            }

            if (selectsAlike)
            {
                trust.Version = next.Version;

                // It is too late to unfence a node again that is down.
                bool staysUnfenced = node.State != NodeLifeState.Up
                    || (context.FeatureLevel >= FeatureLevels.Fabrics
                        && trust.Standing == DeviceStanding.StandingSeenOn
                        && TrustRules.UnfenceAlike(former, next, node));
                trust.UnfencedIncarnation = staysUnfenced ? trust.UnfencedIncarnation : 0;
                Put(node, trust);
            }
        }
    }

    public bool IsDisprovedForAny(FenceDeviceRecord device) =>
        nodes.All.Any(node => TrustRules.Find(node, DeviceKey.Of(device)).Standing == DeviceStanding.StandingDisproved);

    /// <summary>The devices of an attempt reported a node off that ran on.</summary>
    public void Disprove(NodeRecord node, FenceOperation operation, FenceAttempt proof)
    {
        if (proof.Devices.Count == 0)
        {
            DisproveFileDevices(node, proof.Device);
        }

        foreach (string name in proof.Devices)
        {
            if (topology.FindDevice(name) is { } device
                && !device.IsDisprovedFor(node.Name)
                && device.Version < Math.Max(operation.ClosedIndex.Value, operation.Id.Value))
            {
                topology.Put(device.DisprovedFor(node.Name));
                readiness.Renew([node]);
            }
        }
    }

    /// <summary>The node is removed: a disproof does not hold for a new machine of that name.</summary>
    public void Forgive(NodeRecord node)
    {
        foreach (FenceDeviceRecord device in topology.Devices.Where(device => device.IsDisprovedFor(node.Name)).ToArray())
        {
            topology.Put(device.Forgiven(node.Name));
        }
    }

    /// <summary>A device that was changed after the operation was opened may have acted in its former configuration.</summary>
    public void NoteUnfenced(NodeRecord node, FenceOperation operation, bool isUnread)
    {
        foreach (string name in context.HasTrust && node.State == NodeLifeState.Up ? operation.Attempts[^1].Devices : [])
        {
            if (topology.FindDevice(name) is { Config.UnfencesAtJoin: true } device && device.Version < operation.Id.Value)
            {
                DeviceTrust trust = TrustRules.Find(node, DeviceKey.Of(device)).Clone();
                trust.UnfencedIncarnation = node.Incarnation.Value;
                DeviceNote seen = new() { Standing = DeviceStanding.StandingSeenOn, HasLease = true };
                Put(node, isUnread ? trust : TrustRules.After(trust, seen));
                readiness.Renew([node]);
            }
        }
    }

    /// <summary>The ledger knows devices of a file only by the names that their executor reported.</summary>
    private static void DisproveFileDevices(NodeRecord node, string names)
    {
        string[] devices = StoredText.Devices(names);
        foreach (DeviceTrust trust in node.DeviceTrust.Where(each => each.IsOfFile && devices.Contains(each.Device)))
        {
            Put(node, TrustRules.After(trust, new DeviceNote { Standing = DeviceStanding.StandingDisproved }));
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
}
