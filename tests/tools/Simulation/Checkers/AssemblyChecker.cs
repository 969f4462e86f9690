using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// Wait-for-all: after all daemons were down at one moment nobody is granted a lease, and nobody is declared down for being silent, before every node
/// whose life is not known to be over was there again, or an operator has said to go on. And what an operator is to be asked about waits for the operator.
/// </summary>
/// <remarks>What was decided is judged by when it was proposed: it may be long until anybody learns that it is committed.</remarks>
internal sealed class AssemblyChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<uint, (ulong Life, long BegunAtMs, NodeLifeState State, bool Maintained)> _nodes =
        new(world.Plan.Nodes.ToDictionary(node => node.Id.Value, _ => (0UL, 0L, NodeLifeState.Absent, false)));

    // When a daemon started and no other was there: every life that began before is over.
    private readonly List<long> _beginningsMs = [];
    private readonly List<(uint Node, long AtMs)> _launches = [];

    // What is proposed bears the time of its daemon's last tick.
    private readonly long _tickMs = (long)Math.Ceiling(1.06 * world.Plan.Timing.HeartbeatInterval.TotalMilliseconds / world.Plan.Fleet.TicksPerHeartbeat);
    private uint[] _learners = [];
    private bool _isAssembled;

    public override string Rule => "wait-for-all";

    public override void Launched(Daemon daemon)
    {
        _launches.Add((daemon.Machine.Id.Value, Daemon.WallClockMs(World.Now)));
        if (World.Machines.All(machine => machine.Process is null))
        {
            World.Trace.Line(daemon.Machine.Number, $"is the first daemon of all");
            _beginningsMs.Add(Daemon.WallClockMs(World.Now));
            _isAssembled = false;
        }
    }

    /// <summary>A resumed incarnation was there after the beginning, like a new one.</summary>
    public override void Committed(Daemon at, in LogEntry entry, bool first)
    {
        if (first && World.Plan.Resumes && entry.Kind == EntryKind.Command
            && Command.Parser.ParseFrom(entry.Payload.Span) is { NodeResume: { } resume } command
            && _nodes.TryGetValue(resume.Node, out var node) && node.Life == resume.Incarnation)
        {
            _nodes[resume.Node] = node with { BegunAtMs = Math.Max(node.BegunAtMs, command.AtUnixMs) };
        }
    }

    public override void Sending(Daemon from, PeerMessage message)
    {
        if (message is LeaseGrant grant && !_isAssembled)
        {
            Fail($"{from.Machine.Name} grants {grant.Incarnation} of {grant.To} a lease, though the cluster was not assembled since all of it was down");
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeAdded:
                _nodes[clusterEvent.NodeAdded.Node] = (0, 0, NodeLifeState.Fenced, false);
                break;
            case ClusterEvent.KindOneofCase.NodeRemoved:
                _nodes.Remove(clusterEvent.NodeRemoved.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeUp:
                NodeUpEvent up = clusterEvent.NodeUp;
                _nodes[up.Node] = _nodes[up.Node] with { State = NodeLifeState.Up, Life = up.Incarnation, BegunAtMs = clusterEvent.AtUnixMs };
                break;
            case ClusterEvent.KindOneofCase.NodeDown:
                Check(clusterEvent.NodeDown, clusterEvent.AtUnixMs);
                Set(clusterEvent.NodeDown.Node, NodeLifeState.Down);
                break;
            case ClusterEvent.KindOneofCase.NodeLeft:
                Set(clusterEvent.NodeLeft.Node, NodeLifeState.Left);
                break;
            case ClusterEvent.KindOneofCase.NodeFenced:
                Set(clusterEvent.NodeFenced.Node, NodeLifeState.Fenced);
                break;
            case ClusterEvent.KindOneofCase.NodeChanged:
                uint node = clusterEvent.NodeChanged.Node;
                _nodes[node] = _nodes[node] with { Maintained = clusterEvent.NodeChanged.Maintenance };
                break;
            case ClusterEvent.KindOneofCase.VotersChanged:
                NoteVoters(at, clusterEvent.VotersChanged);
                break;
            case ClusterEvent.KindOneofCase.ClusterAssembled:
                Check(clusterEvent.ClusterAssembled, clusterEvent.AtUnixMs);
                break;
        }
    }

    private void NoteVoters(Daemon at, VotersChangedEvent changed)
    {
        _learners = changed.Voters.Count == 1 ? [.. changed.Learners] : [];
        if (at is { IsRestartedInPlace: true, Leads: true, Core.IsResuming: true } && changed.Outgoing.Count == 0)
        {
            // It has won a fence race, so its peer is accounted for. StandoffChecker sees to it that the peer was stopped.
            _launches.AddRange(_learners.Select(node => (node, _beginningsMs[^1])));
        }
    }

    private void Set(uint node, NodeLifeState state) => _nodes[node] = _nodes[node] with { State = state };

    /// <summary>The newest beginning before something was proposed.</summary>
    private long BeginningBefore(long atMs)
    {
        long beginning = 0;
        foreach (long each in _beginningsMs)
        {
            beginning = each <= atMs ? each : beginning;
        }

        return beginning;
    }

    /// <summary>
    /// The first node that was not there at a time since the newest beginning before it. One whose daemon was started is there, although it may not be able to join before its
    /// former life is fenced; of one in maintenance that is down, or has left the vote to its peer, an operator knows.
    /// </summary>
    private string? Missing(long atMs)
    {
        long beginning = BeginningBefore(atMs);
        foreach ((uint node, (ulong life, long begunAtMs, NodeLifeState state, bool maintained)) in _nodes)
        {
            bool isMissing = state switch
            {
                NodeLifeState.Up => begunAtMs < beginning
                    && !(maintained && World.Plan.Quorum.TwoNode && _learners.Contains(node)),
                NodeLifeState.Down => !maintained,
                NodeLifeState.Absent => true,
                _ => false,
            };
            if (isMissing && !_launches.Exists(launch => launch.Node == node && launch.AtMs >= beginning && launch.AtMs <= atMs + _tickMs))
            {
                return $"node {node}, whose incarnation i{life} is {state} and is from before all daemons were down";
            }
        }

        return null;
    }

    private void Check(ClusterAssembledEvent assembled, long atMs)
    {
        long beginning = BeginningBefore(atMs);
        if (assembled.Who.Length == 0 && Missing(atMs) is string missing)
        {
            Fail($"the cluster counts as assembled without {missing}");
        }

        _isAssembled |= beginning == _beginningsMs[^1];
    }

    private void Check(NodeDownEvent down, long atMs)
    {
        bool isForSilence = down.Reason.StartsWith("silent for", StringComparison.Ordinal);
        if (!isForSilence || World.Checks.Facts.IsConfirmed(down.Incarnation) || BeginningBefore(atMs) != _beginningsMs[^1])
        {
            return;
        }

        if (!_isAssembled && Missing(atMs) is string missing)
        {
            Fail($"{down.Name} is declared down ({down.Reason}) before the cluster was assembled, without {missing}");
        }

        if (World.Plan.Quorum.StartupFencing == StartupFencing.AskOperator && _nodes[down.Node].BegunAtMs < _beginningsMs[^1])
        {
            throw new ViolationException(
                "startup fencing", $"i{down.Incarnation} of {down.Name} is declared down ({down.Reason}), though it is from before all daemons were down: an operator must decide that");
        }
    }
}
