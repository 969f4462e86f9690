using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <content>Commands about what devices have shown, and about boots that wait to replace an incarnation.</content>
internal sealed partial class CommandHistory
{
    private Command OfTrust(NodeRecord node, ulong incarnation, ClusterState state)
    {
        if (state.FeatureLevel < FeatureLevels.EarnedEvidence && _random.Chance(0.8))
        {
            return new Command { FeatureRaise = new FeatureRaise { Level = level } };
        }

        if (state.Nodes.FirstOrDefault(each => each.Successor is not null) is { } replaced && _random.Chance(0.5))
        {
            (uint id, ulong former) = (replaced.Id.Value, replaced.Incarnation.Value);
            return _random.Chance(0.3)
                ? new Command { NodeCopied = new NodeCopied { Node = id, Incarnation = former } }
                : new Command { NodeDown = new NodeDown { Node = id, Incarnation = former, Reason = "silent" } };
        }

        return _random.Chance(0.1)
            ? new Command { NodeCopied = new NodeCopied { Node = node.Id.Value, Incarnation = incarnation } }
            : new Command { DeviceReport = new DeviceReport { Notes = { Notes(node, state, 1 + Below(3)) } } };
    }

    private List<DeviceNote> Notes(NodeRecord node, ClusterState state, int count)
    {
        List<DeviceNote> notes = [];
        while (notes.Count < count)
        {
            string name = s_devices[Below(s_devices.Length)];
            FenceDeviceRecord? device = state.Topology.FindDevice(name);
            notes.Add(new DeviceNote
            {
                Target = node.Id.Value,
                TargetIncarnation = node.Incarnation.Value + (_random.Chance(0.1) ? 1UL : 0),
                Device = name,
                IsOfFile = device is null,
                Version = (device?.Version ?? 0xA1) - (_random.Chance(0.1) ? 1UL : 0),
                Standing = _random.Chance(0.6) ? DeviceStanding.StandingSeenOn : (DeviceStanding)(2 + Below(3)),
                HasLease = _random.Chance(0.7),
                AsOf = state.AppliedIndex.Value / (_random.Chance(0.2) ? 2UL : 1),
            });
        }

        return notes;
    }
}
