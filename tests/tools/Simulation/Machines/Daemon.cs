using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Network;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>
/// One life of <c>clusterd</c> on one machine: the shell around the pure cores.
/// </summary>
internal sealed class Daemon : HostProcess
{
    private readonly World _world;
    private readonly RandomStream _random;
    private readonly SortedDictionary<ulong, Action<CommandOutcome>> _requests = [];
    private readonly SortedDictionary<ulong, LogIndex> _reads = [];
    private readonly List<ToyLockHolder> _attached = [];
    private readonly Dictionary<uint, long> _heardAt = [];
    private readonly SortedDictionary<uint, int> _words = [];
    private readonly SortedDictionary<uint, MonotonicTime> _wordAt = [];
    private readonly Daemon? _predecessor;
    private readonly MonotonicTime _startedAt;
    private bool _isResuming;

    public Daemon(World world, Machine machine, int life, ulong nonce, RecoveredLog recovered, RandomStream random, Incarnation resumes = default)
        : base(world, machine, life, world.Plan.Timing.HeartbeatInterval.TotalMilliseconds / world.Plan.Fleet.TicksPerHeartbeat, random)
    {
        _world = world;
        _random = random;
        Machine = machine;
        Nonce = nonce;
        _predecessor = resumes != Incarnation.None && machine.OrderlyExit is { } exit && machine.Clock.Now < exit.GraceEnd
            ? exit.Daemon
            : null;
        IsRestartedInPlace = _predecessor is not null && machine.RestartPoint is not null;
        _isResuming = resumes != Incarnation.None;
        StoredTiming stored = machine.Timing ??= StoredTiming.Configured(world.Plan.Timing);
        MembershipTiming timing = stored.Timing;
        MonotonicTime now = machine.Clock.Now;
        _startedAt = now;
        RaftNode raft = new(
            new RaftOptions
            {
                Self = machine.Id,
                Voters = world.Plan.Voters,
                AsksFounders = world.Plan.ReplacesDisks || world.Absent.Count > 0,
                RecognisesRollbacks = SeedRun.HasReceipts(world.Plan.Seed),
                AbsentVoters = world.Absent,
                HeartbeatInterval = timing.HeartbeatInterval,
                ElectionTimeoutMin = timing.ElectionTimeoutMin,
                ElectionTimeoutMax = timing.ElectionTimeoutMax,
                NewcomerPatience = stored.Patience,
                ClockRateBound = timing.ClockRateBound,
                MaxInflightAppends = world.Plan.MaxInflightAppends,
                MaxBytesPerAppend = world.Plan.MaxBytesPerAppend,
                CommitNoticeDelay = TimeSpan.FromMilliseconds(1),
                MaxUnpacedLearners = world.Plan.MaxUnpaced,
                Seed = random.Next(),
                TrailingEntries = world.Plan.TrailingEntries,
                SnapshotChunkBytes = world.Plan.SnapshotChunkBytes,
                Mutations = world.Mutant.Raft,
            },
            recovered,
            now);
        Core = new ClusterNode(
            new MembershipOptions
            {
                Self = machine.Id,
                Nodes = world.Plan.Nodes,
                Name = machine.Name,
                ApiUrl = "http://" + machine.Name,
                Kubelet = TolerancePlan.HasKubelets(world.Plan) ? machine.Name : "",
                ServiceTimeout = AbandonedServices.TimeoutOf,
                Nonce = nonce,
                BootId = machine.BootId,
                Identities = machine.Identities,
                HasWorkload = world.Plan.HasWorkloads && machine.Number != Orchestrator.Outsider,
                ReleaseWait = Orchestrator.ReleaseWait,
                SelfFencing = machine.Watchdog?.Guard ?? TimeSpan.Zero,
                FeatureLevel = machine.FeatureLevel ?? world.Plan.FeatureLevel,
                Timing = world.Plan.Timing,
                MaxUnpacedNodes = world.Plan.MaxUnpaced,
                StoredTiming = stored,
                Fencing = world.Plan.Fencing,
                Quorum = world.Plan.Quorum,
                Groups = world.Plan.GroupPolicy,
                Compaction = new CompactionPolicy { Entries = world.Plan.CompactEvery, RetryPause = TimeSpan.FromSeconds(1) },
                Mutations = world.Mutant.Membership,
                RestartMutations = world.Mutant.Restart,
                KernelMutations = world.Mutant.Kernel,
                ForgettingMutations = world.Mutant.Forgetting,
                ToleranceMutations = world.Mutant.Tolerance,
                Resumes = resumes,
                RestartPoint = machine.RestartPoint,
            },
            new ObservedLog(
                raft, entry => world.Checks.Committed(this, entry), meta => world.Checks.Restored(this, meta), GoesWithout),
            now,
            WallClockMs(world.Now));
        machine.Disk.Synced = ticket => Input(at => Core.Persisted(ticket, at));
        machine.Disk.SnapshotSaved = meta => Input(at => Core.SnapshotSaved(meta, at));
        machine.Disk.SnapshotNotSaved = meta => Input(at => Core.SnapshotNotSaved(meta, at));
        world.BulkLinks.Reconnect(machine.Id);
        Start();
        new Prober(world, this, world.Stream($"prober {machine.Number} life {life}")).Start();
    }

    public Machine Machine { get; }

    public ulong Nonce { get; }

    /// <summary>As one of two voters, it follows an orderly exit on this boot within the announced grace.</summary>
    public bool IsRestartedInPlace { get; }

    public ClusterNode Core { get; }

    /// <summary>False as well while its core is being made.</summary>
    public bool Leads => Core is { Log.Status.IsLeader: true };

    /// <summary>A life of this process ended other than by its own farewell.</summary>
    public bool LostLife { get; private set; }

    /// <summary>It was asked to restart, and has not called that off.</summary>
    public bool IsPreparingRestart { get; set; }

    /// <summary>The other units have stopped, and it is about to leave.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>The next daemon on this boot is to resume the incarnation even if it has no members.</summary>
    public bool IsAnnounced { get; set; }

    /// <summary>Grows while the core is run.</summary>
    public long Beats { get; private set; }

    /// <summary>The lowest number of a request that is not decided; null if there is none.</summary>
    public ulong? OldestRequest => _requests.Count > 0 ? _requests.Keys.First() : null;

    /// <summary>Hands in a command; the outcome comes back unless this process ends first.</summary>
    public void Submit(Command command, Action<CommandOutcome> outcome) => Input(now =>
    {
        command.AtUnixMs = WallClockMs(_world.Now);
        ulong request = Core.Submit(command, now);
        _requests[request] = outcome;
    });

    /// <summary>Somebody asks for the newest state; it is answered unless this process ends first.</summary>
    public void Read()
    {
        LogIndex floor = _world.Checks.Reads.Told;
        Input(now => _reads[Core.AskToRead(now)] = floor);
    }

    /// <summary>An operator's word to the lone one of two that its silent peer is off.</summary>
    public void ConfirmPeer(Machine peer) => Input(now =>
    {
        if (Core.State.FindNode(peer.Id) is { } node)
        {
            _world.Checks.Facts.Confirmed(node.Incarnation.Value);
            string? answer = Core.ConfirmPeer(node.Id, node.Incarnation, "operator", "it is off", now);
            _world.Trace.Line(Host.Number, $"{peer.Name} is confirmed off by an operator: {answer ?? "no fence race"}");
        }
    });

    /// <summary>When its core was last told the time, by its machine's clock.</summary>
    public MonotonicTime TickedAt { get; private set; }

    /// <summary>How many messages of a node that takes part have come in.</summary>
    public int WordsOf(uint node) => _words.GetValueOrDefault(node);

    /// <summary>Whether this life of the process has ever heard a node.</summary>
    public bool HasMet(uint node) => _heardAt.ContainsKey(node);

    /// <summary>The same, or it follows such a daemon through restarts in place.</summary>
    public bool Remembers(uint node) => HasMet(node) || (IsRestartedInPlace && _predecessor!.Remembers(node));

    /// <summary>For how long it has not heard a node; null if it never has.</summary>
    public TimeSpan? SilenceOf(uint node) => HasMet(node) ? TimeSpan.FromTicks((_world.Now - _heardAt[node]) / 100) : null;

    /// <summary>A lock holder of this machine asks to join its group through this process.</summary>
    public void Attach(ToyLockHolder holder) => _attached.Add(holder);

    protected override void Tick(MonotonicTime now)
    {
        if (Core.IsCalm && now < Core.Log.TickDue && now < TickedAt + Core.Settings.Timing.HeartbeatInterval)
        {
            // As the daemon's loop does, it sleeps over ticks.
            return;
        }

        Core.Tick(now, WallClockMs(_world.Now));
        TickedAt = now;
        Beats++;
    }

    /// <summary>Members whose process ended leave their group with that as evidence.</summary>
    protected override void Ticked()
    {
        if (_isResuming && !Core.IsResuming)
        {
            (_isResuming, IsAnnounced) = (false, false);
            Resumption.Finish(_world, this);
        }

        for (int i = _attached.Count - 1; i >= 0; i--)
        {
            ToyLockHolder holder = _attached[i];
            if (holder.Alive || (holder.JoinPending && !holder.MemberKnown))
            {
                continue;
            }

            _attached.RemoveAt(i);
            if (holder.MemberKnown && (!holder.Left || _world.Plan.HasClients(holder.Group)))
            {
                new Departure(_world, this, holder).Submit();
            }
        }
    }

    /// <summary>What every wall clock says.</summary>
    public static long WallClockMs(long trueTime) => 1_800_000_000_000 + (trueTime / 1_000_000);

    private void Met(uint node, bool takesPart, bool endsSilence)
    {
        _heardAt[node] = _world.Now;
        _words[node] = WordsOf(node) + (takesPart ? 1 : 0);
        if (takesPart && endsSilence)
        {
            _wordAt[node] = Machine.Clock.Now;
        }
    }

    private void GoesWithout(NodeId peer)
    {
        MembershipTiming timing = Core.Settings.Timing;
        TimeSpan silence = Machine.Clock.Now - (_wordAt.TryGetValue(peer.Value, out MonotonicTime at) ? at : _startedAt);
        Machine.HasOutwaitedPeer = silence >= timing.Tolerance && silence >= 2 * timing.Lease
            && Machine.Led == (Machine.Boot, Core.Log.Status.Term.Value - 1);
    }

    protected override void CarryOut()
    {
        NodeEffects effects = Core.Effects;
        if (effects.Writes.Count > 0)
        {
            _world.Trace.Mix(effects.Writes[^1].Ticket);
            Machine.Disk.Enqueue(effects.Writes);
        }

        _world.Checks.Written(this);

        foreach (Snapshot snapshot in effects.SnapshotSaves)
        {
            _world.Trace.Line(Machine.Number, $"saves the snapshot {snapshot.Meta.Index}/{snapshot.Meta.Term}, {snapshot.Meta.Bytes} bytes");
            Machine.Disk.Save(snapshot);
        }

        foreach (RaftMessage message in effects.RaftMessages)
        {
            _world.Checks.Sending(this, message);
            MessageText.Mix(_world.Trace, message);
            string? line = _world.Trace.HasText && MessageText.IsWorthALine(message) ? Describe(message) : null;
            bool takesPart = message.Kind is not (RaftMessageKind.FoundingRequest or RaftMessageKind.FoundingResponse);
            if (_world.BulkLinks.Carries(message))
            {
                Send(message.To.Value, line, takesPart, (core, now) => core.Receive(message, now));
            }
        }

        foreach (PeerMessage message in effects.Messages.Concat(effects.StallMessages))
        {
            _world.Checks.Sending(this, message);
            MessageText.Mix(_world.Trace, message);
            string? line = _world.Trace.HasText && MessageText.IsWorthALine(message) ? MessageText.Describe(message) : null;
            if (_world.BulkLinks.Carries(message))
            {
                Send(
                    message.To.Value, line, message is not (Pong { Incarnation.Value: 0 } or TurnRequest or TurnOffer),
                    (core, now) => core.Receive(message, now), endsSilence: message is MembershipMessage);
            }
        }

        foreach (ClusterEvent clusterEvent in effects.Events)
        {
            _world.Checks.EventSeen(this, clusterEvent);
            foreach (ToyLockHolder holder in _attached)
            {
                holder.Hear(clusterEvent);
            }
        }

        PushLease();
        foreach ((ulong request, CommandOutcome outcome) in effects.Outcomes)
        {
            if (_requests.Remove(request, out Action<CommandOutcome>? callback))
            {
                _world.After(_random.Ms(0.02, 0.3), () =>
                {
                    _world.Checks.Reads.Acknowledged(new LogIndex(outcome.Index));
                    callback(outcome);
                });
            }
        }

        foreach (ulong read in effects.Reads)
        {
            if (_reads.Remove(read, out LogIndex floor))
            {
                _world.Checks.Reads.Answered(this, floor);
            }
        }

        StopAgents(effects);
        foreach (FenceOrder order in effects.FenceOrders)
        {
            _world.Checks.Ordered(order, this);
            _world.Power.Execute(order, this);
        }

        foreach (PowerQuestion question in effects.PowerQuestions)
        {
            _world.Inquiry.Ask(question, this);
        }

        foreach (KubeletProbe probe in effects.KubeletProbes)
        {
            SimulatedKubelet.Ask(_world, probe, this, _random);
        }

        foreach (CutProbe probe in effects.CutProbes)
        {
            Machine peer = _world.MachineOf(probe.Node.Value);
            if (_world.LockLinks.Carries(Machine, peer) && _world.LockLinks.Carries(peer, Machine))
            {
                _world.After(SimTime.Ms(1), () => Input(now => Core.CutProbePassed(probe, now)));
            }
        }

        foreach (ExitQuestion question in effects.ExitQuestions)
        {
            Prove(question);
        }

        if (effects.TimingToStore is { } timing)
        {
            Store(timing);
        }

        if (Leads)
        {
            Machine.Led = (Machine.Boot, Core.Log.Status.Term.Value);
        }

        if (effects.PointToStore is { } point && Machine.Disk.HangsUntil <= _world.Now)
        {
            _world.After(SimTime.Ms(0.2), () => Machine.RestartPoint = Alive ? point : Machine.RestartPoint);
        }

        if (effects.StaysEnded is string stopped)
        {
            _world.Trace.Line(Machine.Number, $"group memberships ended: {stopped}");
            foreach (ToyLockHolder holder in _attached)
            {
                holder.EndStay(stopped);
            }
        }

        if (effects.IncarnationEnded is string reason)
        {
            _world.Trace.Line(Machine.Number, $"incarnation ended: {reason}");
            LostLife |= !Core.HasLeft;
            foreach (ToyLockHolder holder in _attached)
            {
                holder.EndStay(reason);
            }
        }

        effects.Clear();
        _world.Checks.Stepped(this);
    }

    /// <summary>As the daemon does: no agent goes on with what is over.</summary>
    private void StopAgents(NodeEffects effects)
    {
        foreach (ClusterEvent clusterEvent in effects.Events)
        {
            if (clusterEvent.FenceAttemptEnded is { } ended)
            {
                _world.Power.Stop(this, order => order.Operation.Value == ended.Operation && order.Attempt == ended.Attempt);
            }
        }

        foreach ((OperationId operation, uint attempt) in effects.FenceCancels)
        {
            _world.Power.Stop(this, order => order.Operation == operation && order.Attempt == attempt);
            if (operation == default)
            {
                _world.Checks.CalledBack(this);
            }
        }

        if (effects.IncarnationEnded is not null)
        {
            _world.Power.Stop(this, static _ => true);
        }
    }

    /// <summary>The file beside the log: on disk after a while, reported after another.</summary>
    private void Store(StoredTiming timing) => _world.After(_random.LogMs(0.5, 200), () =>
    {
        if (!Alive)
        {
            return;
        }

        Machine.Timing = timing;
        _world.Trace.Line(Machine.Number, $"stored the timing of version {timing.Version}: minimum election timeout {timing.Patience.TotalMilliseconds:F0} ms");
        _world.After(_random.Ms(0.02, 2), () =>
        {
            if (Alive)
            {
                Input(now => Core.TimingStored(timing, now));
            }
        });
    });

    private static string Describe(in RaftMessage message) => message.Kind == RaftMessageKind.Proposal
        ? $"forward {message.From}→{message.To} {MessageText.CommandText(message.Data)}"
        : MessageText.Describe(message);

    private void Send(uint to, string? line, bool takesPart, Action<ClusterNode, MonotonicTime> receive, bool endsSilence = true)
    {
        // The links ask for a name and a number: who has another one by now is not the receiver.
        uint from = Machine.Id.Value;
        bool isOnItsWay = _world.Fleet.MachineOf(to) is { } target && _world.Network.Carry(Machine.Number, target.Number, () =>
        {
            if (target.Daemon is not Daemon daemon || target.Id.Value != to)
            {
                return;
            }

            if (line is not null)
            {
                _world.Trace.Line(target.Number, $"{(daemon.Paused ? "queued" : "got")} {line}");
            }

            daemon.Input(now =>
            {
                daemon.Met(from, takesPart, endsSilence);
                receive(daemon.Core, now);
            });
        });
        if (!isOnItsWay && line is not null)
        {
            _world.Trace.Line(Machine.Number, $"lost {line}");
        }
    }

    /// <summary>Tells the local lock holders how far the lease reaches; they ask their machine's clock at each grant.</summary>
    private void PushLease()
    {
        foreach (ToyLockHolder holder in _attached)
        {
            if (holder.Incarnation == Core.Incarnation)
            {
                holder.LeaseDeadline = MonotonicTime.Max(holder.LeaseDeadline, Core.LeaseDeadline);
            }
        }
    }

    /// <summary>Looks again and again whether a process of this node's former life is gone; answers when it is.</summary>
    private void Prove(ExitQuestion question)
    {
        _world.After(_random.Ms(5, 25), () =>
        {
            if (!Alive)
            {
                return;
            }

            if (Paused
                || Machine.IsProcessAlive(question.ProcessId, question.ProcessStart)
                || Machine.LockNode?.Holders.Living(question.Member).Length > 0
                || Machine.Clients.Exists(client => client.IsHolding && client.Server.ProcessId == question.ProcessId))
            {
                Prove(question);
                return;
            }

            _world.Trace.Line(Machine.Number, $"process {question.ProcessId} of {question.Member} is proven gone");
            Input(now => Core.MembersExited([question.Member], now));
        });
    }
}
