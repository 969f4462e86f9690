using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership.Tests;

/// <summary>Drives node 1 of three under a scripted engine and a clock that the test moves.</summary>
internal sealed class NodeDriver
{
    public NodeDriver(
        MembershipTiming? timing = null,
        bool leads = true,
        CompactionPolicy? compaction = null,
        Action<ScriptedLog>? prepare = null,
        uint self = 1,
        QuorumPolicy? quorum = null,
        StoredTiming? stored = null,
        IReadOnlyList<NodeId>? arbiters = null,
        TimeSpan selfFencing = default,
        bool canBeFenced = false,
        long startedAtUnixMs = 0,
        ToleranceMutations mutations = default,
        RestartMutations work = default)
    {
        prepare?.Invoke(Log);
        Timing = timing ?? new MembershipTiming { StartupGrace = TimeSpan.Zero };
        Node = new ClusterNode(
            new MembershipOptions
            {
                Self = new NodeId(self),
                Name = self > 3 ? $"n{self}" : "",
                Nodes = [new(new(1), "n1"), new(new(2), "n2"), new(new(3), "n3")],
                Nonce = 42,
                ToleranceMutations = mutations,
                RestartMutations = work,
                BootId = "boot-1",
                SelfFencing = selfFencing,
                FeatureLevel = selfFencing > TimeSpan.Zero ? FeatureLevels.Fencing : FeatureLevels.Understood,
                Timing = Timing,
                Quorum = quorum ?? new QuorumPolicy(),
                StoredTiming = stored,
                Arbiters = arbiters ?? [],
                Compaction = compaction ?? new CompactionPolicy(),
                Fencing = new FencePolicy
                {
                    Levels = new Dictionary<NodeId, IReadOnlyList<int>> { [new(1)] = canBeFenced ? [1] : [], [new(2)] = [1], [new(3)] = [1, 2] },
                },
            },
            Log,
            Now,
            startedAtUnixMs);
        if (leads)
        {
            Log.Lead(Now);
        }
    }

    public MembershipTiming Timing { get; }

    public ScriptedLog Log { get; } = new();

    public ClusterNode Node { get; }

    public MonotonicTime Now { get; private set; } = new(1_000_000_000_000);

    public long WallClockMs { get; set; }

    public List<PeerMessage> Sent { get; } = [];

    /// <summary>Commands that this node proposed as leader.</summary>
    public List<Command> Proposed { get; } = [];

    public bool PeersChanged { get; private set; }

    /// <summary>The sizes of states that were too large to be saved.</summary>
    public List<long> TooLarge { get; } = [];

    public string JoinRefused { get; private set; } = "";

    /// <summary>Commands sent to the leader.</summary>
    public List<RaftMessage> Forwarded { get; } = [];

    public List<FenceOrder> Orders { get; } = [];

    public List<PowerQuestion> PowerQuestions { get; } = [];

    public List<ulong> PowerQuestionCancels { get; } = [];

    public List<ExitQuestion> Questions { get; } = [];

    public List<CutProbe> CutProbes { get; } = [];

    public string? Ended { get; private set; }

    /// <summary>Why stays were ended, each time.</summary>
    public List<string> StaysEnded { get; } = [];

    public List<ClusterEvent> Events { get; } = [];

    public List<(ulong Request, CommandOutcome Outcome)> Outcomes { get; } = [];

    public List<(OperationId Operation, uint Attempt)> Cancels { get; } = [];

    /// <summary>Timings that the node asked to be stored; reported as stored at once unless <see cref="KeepsTimings"/>.</summary>
    public List<StoredTiming> TimingsToStore { get; } = [];

    /// <summary>Whether the test reports stored timings itself.</summary>
    public bool KeepsTimings { get; set; }

    public EventPosition? DroppedThrough { get; private set; }

    /// <summary>A state like this node's, to which happens what this node does not see.</summary>
    public Elsewhere Elsewhere() => new(Node.State);

    /// <summary>Gives this node the state of elsewhere, as a leader does whose log does not go back far enough.</summary>
    public void Restore(Elsewhere elsewhere) => Restore(elsewhere.State.AppliedIndex.Value, elsewhere.State.Save());

    public void Restore(ulong index, byte[] state)
    {
        Log.Restore(index, state);
        Node.Tick(Now, WallClockMs);
        Settle();
    }

    /// <summary>Lets time pass in steps of 10 ms, committing what is proposed.</summary>
    public void Run(TimeSpan span, Action? eachStep = null)
    {
        MonotonicTime end = Now + span;
        while (Now < end)
        {
            Now += TimeSpan.FromMilliseconds(10);
            if (Log.Status.IsLeader)
            {
                Log.Status = Log.Status with { ConfirmedAt = Now };
            }

            if (!Log.Status.Leader.IsNone && !Log.Silent.Contains(new NodeId(2)))
            {
                AskForTurns(2);
            }

            eachStep?.Invoke();
            Node.Tick(Now, WallClockMs);
            Settle();
        }
    }

    /// <summary>A heartbeat of the leader arrives.</summary>
    public void HearLeader()
    {
        Node.Receive(RaftMessage.Heartbeat(Log.Status.Leader, new NodeId(1), Log.Status.Term, Now, LogIndex.Zero, LogIndex.Zero), Now);
        Settle();
    }

    /// <summary>Whether the node finds all well when it is ticked now.</summary>
    public bool IsCalm()
    {
        Node.Tick(Now, WallClockMs);
        Settle();
        return Node.IsCalm;
    }

    /// <summary>Jumps ahead without a single step, as a stalled process does.</summary>
    public void Stall(TimeSpan span) => Now += span;

    public void Receive(PeerMessage message)
    {
        Node.Receive(message, Now);
        Settle();
    }

    /// <summary>A human's word that the peer of two is stopped.</summary>
    public string? Confirm(uint node, Incarnation life)
    {
        string? answer = Node.ConfirmPeer(new NodeId(node), life, "ann", "went and looked", Now);
        Settle();
        return answer;
    }

    /// <summary>These members ask for their leases.</summary>
    public void Hear(params uint[] nodes)
    {
        foreach (uint node in nodes)
        {
            Receive(new LeaseRequest(new NodeId(node), new NodeId(1), Node.State.FindNode(new NodeId(node))!.Incarnation, Now, Log.Status.Term));
            AskForTurns(node);
        }
    }

    /// <summary>In two-node mode, a peer accepts the last schedule that it was offered, and asks for the next.</summary>
    public void AskForTurns(uint node)
    {
        if (Node.Settings.Quorum.TwoNode)
        {
            OfferId accepted = Sent.OfType<TurnOffer>().LastOrDefault(offer => offer.To.Value == node)?.Id ?? default;
            TurnWish wish = new(TurnClaim.None, Node.Settings.Quorum.TwoNodeDelay, KeepsSchedule: true);
            Receive(new TurnRequest(new NodeId(node), new NodeId(1), Question: 0, accepted, wish));
        }
    }

    /// <summary>A schedule is offered and accepted, so that no earlier one binds.</summary>
    public void AgreeOnTurns(uint node)
    {
        for (int step = 0; step < 4; step++)
        {
            Now += TimeSpan.FromTicks(1);
            AskForTurns(node);
        }
    }

    public void Commit(Command command)
    {
        Log.CommitFromElsewhere(command.ToByteArray());
        Node.Tick(Now, WallClockMs);
        Settle();
    }

    public Incarnation Join(uint node)
    {
        Commit(new Command
        {
            NodeJoin = new NodeJoin
            {
                Node = node,
                Name = $"n{node}",
                Nonce = node + 100,
                BootId = $"b{node}",
                FeatureLevel = FeatureLevels.Understood,
            },
        });
        return Node.State.FindNode(new NodeId(node))!.Incarnation;
    }

    /// <summary>Goes to the level at which nodes are listed in the log.</summary>
    public void Raise() => Commit(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Membership } });

    public NodeLifeState StateOf(uint node) => Node.State.FindNode(new NodeId(node))!.State;

    public void Settle()
    {
        for (int i = 0; i < 20; i++)
        {
            Sent.AddRange(Node.Effects.Messages);
            Forwarded.AddRange(Node.Effects.RaftMessages.FindAll(message => message.Kind == RaftMessageKind.Proposal));
            Orders.AddRange(Node.Effects.FenceOrders);
            PowerQuestions.AddRange(Node.Effects.PowerQuestions);
            PowerQuestionCancels.AddRange(Node.Effects.PowerQuestionCancels);
            Questions.AddRange(Node.Effects.ExitQuestions);
            CutProbes.AddRange(Node.Effects.CutProbes);
            Ended ??= Node.Effects.IncarnationEnded;
            if (Node.Effects.StaysEnded is { } reason)
            {
                StaysEnded.Add(reason);
            }

            Events.AddRange(Node.Effects.Events);
            Outcomes.AddRange(Node.Effects.Outcomes);
            Cancels.AddRange(Node.Effects.FenceCancels);
            DroppedThrough = Node.Effects.EventsDroppedThrough ?? DroppedThrough;
            JoinRefused = Node.Effects.JoinRefused ?? JoinRefused;
            if (Node.Effects.StateTooLarge is { } bytes)
            {
                TooLarge.Add(bytes);
            }

            PeersChanged |= Node.Effects.PeersChanged;
            StoredTiming? timing = Node.Effects.TimingToStore;
            Node.Effects.Clear();
            if (timing is not null)
            {
                TimingsToStore.Add(timing);
                if (!KeepsTimings)
                {
                    Node.TimingStored(timing, Now);
                }
            }

            Proposed.AddRange(Log.Waiting.Where(entry => entry.Kind == EntryKind.Command).Select(entry => Command.Parser.ParseFrom(entry.Payload.Span)));
            if (Log.Waiting.Count == 0)
            {
                return;
            }

            Log.Commit();
            Node.Tick(Now, WallClockMs);
        }
    }
}
