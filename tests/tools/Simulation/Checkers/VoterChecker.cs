using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// Last man standing takes the vote from nobody who was not proven stopped, or left: a voter whose life is up, or down and not fenced, keeps its vote
/// unless more vote than are wanted, or it asks to be brought in with an empty log.
/// With failure domains, it may also pass to a learner. In two-node mode, one of two gives it up while it is set aside.
/// </summary>
internal sealed class VoterChecker(World world) : Checker(world)
{
    private static readonly long s_onItsWay = SimTime.Seconds(3);
    private readonly SortedDictionary<uint, (bool IsOver, long OverUntil)> _lives = [];
    private readonly SortedDictionary<uint, long> _setAsideUntil = [];
    private readonly SortedSet<uint> _removed = [];
    private readonly SortedSet<uint> _withEmptyLog = [];
    private readonly SortedDictionary<(ulong Index, ulong Term), long> _sentAt = [];
    private readonly SortedDictionary<ulong, long> _begunAt = [];
    private SortedSet<uint> _voters = [.. world.Plan.Voters.Select(voter => voter.Value)];
    private uint _wanted = (uint)world.Plan.Quorum.VotersWanted;
    private bool _wasWantedLess;
    private bool _hasHadDomains;

    public override string Rule => "last man standing";

    public override void Sending(Daemon from, in RaftMessage message)
    {
        if (message is { Kind: RaftMessageKind.FoundingRequest, Granted: false })
        {
            _withEmptyLog.Add(message.From.Value);
        }
        else if (message.Kind != RaftMessageKind.FoundingResponse)
        {
            _withEmptyLog.Remove(message.From.Value);
        }

        foreach (ref readonly LogEntry entry in message.Entries.Span)
        {
            if (entry.Kind == EntryKind.Configuration)
            {
                _sentAt.TryAdd((entry.Index.Value, entry.Term.Value), World.Now);
            }
        }
    }

    public override void Committed(Daemon at, in LogEntry entry, bool first)
    {
        if (entry.Kind == EntryKind.Configuration && _sentAt.TryGetValue((entry.Index.Value, entry.Term.Value), out long sentAt))
        {
            _begunAt.TryAdd(entry.Index.Value, sentAt);
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        _hasHadDomains |= at.Core.State.Nodes.Any(node => node.Labels.ContainsKey(NodeLabels.FailureDomain));
        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeUp:
                _lives[clusterEvent.NodeUp.Node] = (false, _lives.GetValueOrDefault(clusterEvent.NodeUp.Node).IsOver ? World.Now : long.MinValue / 2);
                break;
            case ClusterEvent.KindOneofCase.NodeFenced:
                _lives[clusterEvent.NodeFenced.Node] = (true, 0);
                break;
            case ClusterEvent.KindOneofCase.NodeLeft:
                _lives[clusterEvent.NodeLeft.Node] = (true, 0);
                break;
            case ClusterEvent.KindOneofCase.NodeChanged when clusterEvent.NodeChanged is { Draining: true, Maintenance: true }:
                _setAsideUntil[clusterEvent.NodeChanged.Node] = long.MaxValue;
                break;
            case ClusterEvent.KindOneofCase.NodeChanged
                when _setAsideUntil.TryGetValue(clusterEvent.NodeChanged.Node, out long until):
                _setAsideUntil[clusterEvent.NodeChanged.Node] = Math.Min(until, World.Now);
                break;
            case ClusterEvent.KindOneofCase.NodeRemoved:
                _removed.Add(clusterEvent.NodeRemoved.Node);
                break;
            case ClusterEvent.KindOneofCase.SettingsChanged:
                uint wanted = clusterEvent.SettingsChanged.Settings.Quorum?.VotersWanted ?? 0;
                _wasWantedLess |= _wanted != (wanted == 0 ? 7 : wanted);
                _wanted = wanted == 0 ? 7 : wanted;
                break;
            case ClusterEvent.KindOneofCase.VotersChanged:
                Check(clusterEvent.VotersChanged, _begunAt.GetValueOrDefault(clusterEvent.Index, World.Now));
                break;
        }
    }

    private void Check(VotersChangedEvent changed, long begunAt)
    {
        SortedSet<uint> voters = [.. changed.Voters];

        // One of two goes on alone in a configuration of its own: another checker's matter.
        bool isAlone = World.Plan.Quorum.TwoNode && _voters.Count == 2 && voters.Count == 1 && changed.Outgoing.Count == 0;
        bool isExchange = _hasHadDomains && voters.Count == _voters.Count;
        if (!isAlone && !isExchange && !_wasWantedLess && _voters.Count <= _wanted)
        {
            foreach (uint voter in _voters)
            {
                if (!voters.Contains(voter) && !MayGo(voter, begunAt))
                {
                    Fail($"node {voter} loses its vote ({string.Join(' ', _voters)} → {string.Join(' ', voters)}), though it neither left nor is proven stopped");
                }
            }
        }

        _voters = voters;
        foreach (Machine machine in World.Members)
        {
            if (machine.IsWiped && !voters.Contains(machine.Id.Value) && !changed.Outgoing.Contains(machine.Id.Value))
            {
                machine.LoseVote();
            }
        }
    }

    // The change may have been on its way when the voter came back, and for however long there was no majority to commit it.
    private bool MayGo(uint voter, long begunAt) =>
        _removed.Contains(voter)
        || World.MachineOf(voter).IsWiped
        || _withEmptyLog.Contains(voter)
        || (World.Plan.Quorum.TwoNode && _voters.Count == 2
            && _setAsideUntil.TryGetValue(voter, out long until) && begunAt - s_onItsWay < until)
        || (_lives.TryGetValue(voter, out (bool IsOver, long OverUntil) life) && (life.IsOver || begunAt - life.OverUntil < s_onItsWay));
}
