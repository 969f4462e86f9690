using System.Collections.Immutable;
using Cluster.Client.Protocol;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Kind = Cluster.Membership.Protocol.ClusterEvent.KindOneofCase;

namespace Cluster.Client.Connection;

/// <summary>
/// Brings a snapshot forward by one event. What comes out at a position is what the daemon would tell of it: the two ways to a position must not
/// differ, or a client that reconnects would see the cluster change without an event.
/// </summary>
internal static class SnapshotFolding
{
    private static readonly Comparer<NodeSnapshot> s_byNumber = Comparer<NodeSnapshot>.Create((a, b) => a.Id.CompareTo(b.Id));

    private static readonly Comparer<GroupSnapshot> s_byName =
        Comparer<GroupSnapshot>.Create((a, b) => string.CompareOrdinal(a.Name, b.Name));

    public static MembershipSnapshot Apply(this MembershipSnapshot snapshot, ClusterEvent e)
    {
        snapshot = snapshot with { Position = new EventPosition(e.Index, e.Ordinal), Epoch = new Epoch(e.Epoch) };
        return e.KindCase switch
        {
            Kind.NodeUp => snapshot.Live(e.NodeUp.Node, e.NodeUp.Name, e.NodeUp.Incarnation, NodeLifeState.Up),
            Kind.NodeDown => snapshot.Live(e.NodeDown.Node, e.NodeDown.Name, e.NodeDown.Incarnation, NodeLifeState.Down),
            Kind.NodeLeft => snapshot.Live(e.NodeLeft.Node, e.NodeLeft.Name, e.NodeLeft.Incarnation, NodeLifeState.Left),
            Kind.NodeFenced => snapshot.Live(e.NodeFenced.Node, e.NodeFenced.Name, e.NodeFenced.Incarnation, NodeLifeState.Fenced),
            Kind.NodeSuspected => snapshot.Suspect(e.NodeSuspected.Node, isSuspect: true),
            Kind.NodeReturned => snapshot.Suspect(e.NodeReturned.Node, isSuspect: false),
            Kind.NodeAdded => snapshot.Put(Added(e.NodeAdded)),
            Kind.NodeChanged => snapshot.Put(Changed(snapshot, e.NodeChanged)),
            Kind.NodeRemoved => snapshot with { Nodes = [.. snapshot.Nodes.Where(node => node.Id.Value != e.NodeRemoved.Node)] },
            Kind.SettingsChanged => snapshot with { SettingsVersion = e.SettingsChanged.Version },
            Kind.VotersChanged => snapshot with { Quorum = e.VotersChanged.ToQuorum() },
            Kind.GroupStop => snapshot.Group(e.GroupStop.Group, group => group with { Phase = GroupPhase.Stopped }),
            Kind.GroupStart => snapshot.Group(e.GroupStart.Group, group => group with
            {
                Generation = new Generation(e.GroupStart.Generation),
                Phase = GroupPhase.Starting,
            }),
            Kind.GroupReady => snapshot.Group(e.GroupReady.Group, group => group with { Phase = GroupPhase.Ready }),
            Kind.GroupsForgotten => snapshot with
            {
                Groups = [.. snapshot.Groups.ExceptBy(e.GroupsForgotten.Groups, group => group.Name)],
            },
            _ => snapshot,
        };
    }

    private static MembershipSnapshot Live(
        this MembershipSnapshot snapshot, uint number, string name, ulong incarnation, NodeLifeState state)
    {
        NodeSnapshot? known = snapshot.Find(new NodeId(number));
        if (known is not null && known.Incarnation.Value > incarnation)
        {
            return snapshot; // A late proof about a former life does not describe the present one.
        }

        known ??= new NodeSnapshot(new NodeId(number), name, Incarnation.None, NodeLifeState.Absent);
        return snapshot.Put(known with { Name = name, Incarnation = new(incarnation), State = state, IsSuspect = false });
    }

    private static MembershipSnapshot Suspect(this MembershipSnapshot snapshot, uint number, bool isSuspect) =>
        snapshot.Find(new NodeId(number)) is { } known ? snapshot.Put(known with { IsSuspect = isSuspect }) : snapshot;

    private static NodeSnapshot Added(NodeAddedEvent added) =>
        new(new NodeId(added.Node), added.Name, Incarnation.None, NodeLifeState.Absent)
        {
            Addresses = [.. added.Addresses],
            Votes = ProtocolMapping.Votes(added.Votes),
            IsArbiter = added.IsArbiter,
            Labels = ProtocolMapping.ToLabels(added.Labels),
        };

    private static NodeSnapshot Changed(MembershipSnapshot snapshot, NodeChangedEvent changed)
    {
        NodeSnapshot known = snapshot.Find(new NodeId(changed.Node))
            ?? new NodeSnapshot(new NodeId(changed.Node), changed.Name, Incarnation.None, NodeLifeState.Absent);
        return known with
        {
            Name = changed.Name,
            // None: the cluster was told none, and the node is reached as the nodes' own configurations say.
            Addresses = changed.Addresses.Count > 0 ? [.. changed.Addresses] : known.Addresses,
            Votes = ProtocolMapping.Votes(changed.Votes),
            IsArbiter = changed.IsArbiter,
            IsMaintained = changed.Maintenance,
            IsDraining = changed.Draining,
            Labels = ProtocolMapping.ToLabels(changed.Labels),
        };
    }

    private static MembershipSnapshot Put(this MembershipSnapshot snapshot, NodeSnapshot changed) =>
        snapshot with { Nodes = Put(snapshot.Nodes, changed, s_byNumber) };

    // Successive snapshots share all of the tree but the path to the change.
    private static ImmutableList<T> Put<T>(IReadOnlyList<T> items, T changed, Comparer<T> order)
    {
        ImmutableList<T> list = items as ImmutableList<T> ?? [.. items.Order(order)];
        int at = list.BinarySearch(changed, order);
        return at >= 0 ? list.SetItem(at, changed) : list.Insert(~at, changed);
    }

    private static MembershipSnapshot Group(this MembershipSnapshot snapshot, string name, Func<GroupSnapshot, GroupSnapshot> change)
    {
        GroupSnapshot changed = change(snapshot.Find(name) ?? new GroupSnapshot(name, default, GroupPhase.Stopped));
        return snapshot with { Groups = Put(snapshot.Groups, changed, s_byName) };
    }
}
