using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L5 under any faults: a running machine is neither declared down nor fenced by its peer within the tolerance after it was last
/// in touch, unless its fencing was requested. It is in touch when a leader grants it a lease, or a majority confirms it as the
/// leader. An incarnation whose silences add up to twice the tolerance may be flapping; <see cref="DisturbanceChecker"/> judges
/// those.
/// </summary>
internal sealed class ToleranceChecker(World world, Facts facts) : Checker(world)
{
    // No lease is shorter, so a shorter gap is no silence.
    private static readonly long s_gap = SimTime.Ms(150);

    private readonly SortedDictionary<ulong, (long At, long Silent, TimeSpan Tolerance)> _contacts = [];
    private readonly SortedSet<ulong> _ending = [];
    private readonly SortedSet<ulong> _verdicts = [];

    public override string Rule => "L5";

    public override void Sending(Daemon from, PeerMessage message)
    {
        if (message is LeaseGrant grant)
        {
            InTouch(grant.Incarnation, World.Now, from);
        }
    }

    public override void Stepped(Daemon daemon)
    {
        if (daemon.Core.Log.Status is { IsLeader: true } status && daemon.Machine.Clock.Now < status.ConfirmedUntil)
        {
            long ago = Math.Max(0, daemon.Machine.Clock.ToTrue(SimTime.Of(daemon.Machine.Clock.Now - status.ConfirmedAt)));
            InTouch(daemon.Core.Incarnation, World.Now - ago, daemon);
        }
    }

    public override void Committed(Daemon at, in LogEntry entry, bool first)
    {
        // A join ends an incarnation too, by proof that its processes have exited.
        if (first && entry.Kind == EntryKind.Command && Command.Parser.ParseFrom(entry.Payload.Span).NodeDown is not null)
        {
            _verdicts.Add(entry.Index.Value);
        }
    }

    public override void FenceBegan(BegunFence fence) => _ending.Add(fence.Opened.Incarnation);

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { NodeDown: { } down }:
                if (_verdicts.Contains(clusterEvent.Index))
                {
                    RequireSilence(World.MachineOf(down.Node), down.Incarnation, at, $"is declared down ({down.Reason})");
                }

                _ending.Add(down.Incarnation);
                break;
            case { SettingsChanged: { } changed }:
                // An incarnation is promised the least tolerance that was in force during it.
                TimeSpan tolerance = TimeSpan.FromMilliseconds(changed.Settings.Timing.ToleranceMs);
                foreach ((ulong incarnation, var contact) in _contacts.Where(each => each.Value.Tolerance > tolerance).ToArray())
                {
                    _contacts[incarnation] = contact with { Tolerance = tolerance };
                }

                break;
        }
    }

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        if (order.Operation == default && executor.Core.State.FindNode(order.Target) is { State: NodeLifeState.Up } peer)
        {
            RequireSilence(World.MachineOf(peer.Id.Value), peer.Incarnation.Value, executor, "is fenced by its peer");
        }
    }

    private void InTouch(Incarnation incarnation, long at, Daemon leader)
    {
        if (!_contacts.TryGetValue(incarnation.Value, out var last))
        {
            _contacts[incarnation.Value] = (at, 0, leader.Core.Settings.Timing.Tolerance);
        }
        else if (at > last.At)
        {
            _contacts[incarnation.Value] = (at, last.Silent + (at - last.At > s_gap ? at - last.At : 0), last.Tolerance);
        }
    }

    private void RequireSilence(Machine machine, ulong incarnation, Daemon judge, string what)
    {
        bool runs = machine.IsOn && facts.BootOf(incarnation) == machine.Boot;
        if (!runs || _ending.Contains(incarnation) || !_contacts.TryGetValue(incarnation, out var last))
        {
            return;
        }

        double tolerance =
            Math.Min(SimTime.Of(last.Tolerance), SimTime.Of(judge.Core.Settings.Timing.Tolerance)) / SimClock.FastestRate;
        long silent = World.Now - last.At;
        if (silent < tolerance && last.Silent + silent < 2 * tolerance)
        {
            Fail($"{machine.Name} {what} after {SimTime.Text(silent)}, but it runs and {last.Tolerance} is tolerated");
        }
    }
}
