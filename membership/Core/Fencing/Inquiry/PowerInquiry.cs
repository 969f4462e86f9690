using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Asks the fence devices of suspect nodes whether these have stopped, so that a dead node does not cost the tolerance (L5).
/// A question belongs to one silence of one incarnation, and is cancelled with it.
/// </summary>
internal sealed class PowerInquiry(
    MembershipOptions options, ClusterState state, DutyLog log, TargetLevels levels, DeviceWitness witness) : IDuty
{
    private static readonly TimeSpan s_reportGrace = TimeSpan.FromSeconds(2);

    private readonly SignJudge _judge = new(options, state, witness);
    private readonly List<Watch> _watches = [];
    private readonly HashSet<(NodeId Node, ulong SuspectIndex)> _known = [];
    private LogIndex _scanned;
    private NodeId _silentPeer;
    private Watch? _ofPeer;
    private ulong _lastQuestion;

    /// <summary>In two-node mode, where no suspicion can be committed: the peer while it is silent, otherwise none.</summary>
    public NodeId SilentPeer
    {
        get => _silentPeer;
        set => (_silentPeer, _ofPeer) = (value, value == _silentPeer ? _ofPeer : null);
    }

    /// <summary>What shows that <see cref="SilentPeer"/> has stopped; null if nothing does.</summary>
    public StopSign? PeerSign => _ofPeer is { } watch && Subject(watch) is { } node && watch.Sign is { } sign
        && StopSigns.IsCurrent(sign, node, state.Topology) ? sign : null;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        // Without a lease, the suspicions that this node knows may be over.
        bool hasLease = host.Member is not null && host.IsQuorate(now);
        Notice(now);
        for (int i = _watches.Count - 1; i >= 0; i--)
        {
            Watch watch = _watches[i];
            NodeRecord? node = Subject(watch);
            bool isOpen = node is not null && (watch == _ofPeer ? PeerSign is null : node.SignOfDeath.Length == 0);
            Cancel(watch, isOpen ? now : MonotonicTime.DistantFuture, host.Effects.PowerQuestionCancels);
            if (node is null)
            {
                _watches.RemoveAt(i);
                _known.Remove((watch.Node, watch.SuspectIndex));
                witness.Verify(watch.Sign, now);
                continue;
            }

            long round = InquiryTurns.RoundAfter(now - watch.Since);
            if (round > watch.Round && (hasLease || watch == _ofPeer))
            {
                watch.Round = round;
                Ask(watch, node, isOpen ? levels.Of(node.Id) : [], now, host.Effects.PowerQuestions);
            }
        }
    }

    /// <summary>The devices have answered. An answer to a cancelled question is ignored.</summary>
    public void Answered(ulong id, IReadOnlyList<DeviceAnswer> answers, Func<Command, ulong> submit)
    {
        foreach (Watch watch in _watches)
        {
            if (watch.Questions.Find(each => each.Id == id) is not { } question)
            {
                continue;
            }

            watch.Questions.Remove(question);
            if (Subject(watch) is { } node
                && levels.Of(node.Id).FirstOrDefault(each => each.Number == question.Level) is { } level
                && _judge.Judge(node, level, answers) is { } sign)
            {
                watch.Sign = sign;
                if (watch != _ofPeer)
                {
                    submit(new Command { StopSign = sign });
                }
            }
        }
    }

    private static void Cancel(Watch watch, MonotonicTime expiredBy, List<ulong> cancels)
    {
        for (int i = watch.Questions.Count - 1; i >= 0; i--)
        {
            if (watch.Questions[i].Expires <= expiredBy)
            {
                cancels.Add(watch.Questions[i].Id);
                watch.Questions.RemoveAt(i);
            }
        }
    }

    private void Notice(MonotonicTime now)
    {
        if (!_silentPeer.IsNone && state.FindNode(_silentPeer) is { } peer && _ofPeer?.Incarnation != peer.Incarnation)
        {
            _ofPeer = new Watch(peer, suspectIndex: 0, now);
            _watches.Add(_ofPeer);
        }

        if (_scanned == state.AppliedIndex)
        {
            return;
        }

        _scanned = state.AppliedIndex;
        foreach (NodeRecord node in state.Nodes)
        {
            if (node.IsSuspect && node.Id != options.Self && _known.Add((node.Id, node.SuspectIndex)))
            {
                _watches.Add(new Watch(node, node.SuspectIndex, now));
            }
        }
    }

    /// <summary>The silent node; null once this silence is over.</summary>
    private NodeRecord? Subject(Watch watch) =>
        state.FindNode(watch.Node) is { } node
        && node.Incarnation == watch.Incarnation
        && (watch == _ofPeer || (node.IsSuspect && node.SuspectIndex == watch.SuspectIndex))
            ? node
            : null;

    /// <summary>All levels are asked at once: a BMC may have lost its power together with the machine.</summary>
    private void Ask(
        Watch watch, NodeRecord node, IReadOnlyList<FenceLevel> asked, MonotonicTime now, List<PowerQuestion> questions)
    {
        foreach (FenceLevel level in asked)
        {
            if (!watch.Questions.Exists(each => each.Level == level.Number)
                && (watch == _ofPeer
                    || InquiryTurns.IsAsker(options.Self, state, node, level, log.Status.Leader, watch.Round)))
            {
                TimeSpan deadline = levels.DeadlineOf(level, AttemptAction.SwitchOff, NodeId.None);
                watch.Questions.Add(new Question(++_lastQuestion, level.Number, now + deadline + s_reportGrace));
                questions.Add(new PowerQuestion(_lastQuestion, node.Name, level.Number, level.Devices, deadline));
            }
        }
    }

    private sealed record Question(ulong Id, int Level, MonotonicTime Expires);

    /// <summary>One silence of one incarnation.</summary>
    private sealed class Watch(NodeRecord node, ulong suspectIndex, MonotonicTime since)
    {
        public NodeId Node { get; } = node.Id;

        public Incarnation Incarnation { get; } = node.Incarnation;

        public ulong SuspectIndex { get; } = suspectIndex;

        public MonotonicTime Since { get; } = since;

        public long Round { get; set; } = -1;

        public List<Question> Questions { get; } = [];

        /// <summary>What this node has found out.</summary>
        public StopSign? Sign { get; set; }
    }
}
