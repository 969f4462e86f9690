using Cluster.Consensus;
using Cluster.Locks.Mastering.Wire;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Held = Cluster.Locks.UserSpace.Protocol.Held;

namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>A real core, behind a model of lockd's sessions.</summary>
internal sealed class ReplayLockd(ReplayGroup group, GroupMember self, LockSpaceCore core)
{
    private readonly Dictionary<LockId, (Connection Of, ulong Number)> _locks = [];
    private readonly SortedDictionary<MemberId, Queue<byte[]>> _inbox = [];

    public GroupMember Self => self;

    public LockSpaceCore Core => core;

    public bool IsRunning { get; set; } = true;

    public Queue<Action<LockSpaceCore>> Changes { get; } = [];

    public List<Connection> Connections { get; } = [];

    /// <summary>Until <see cref="ReplayGroup.Now"/> has reached the time, nothing arrives from that member.</summary>
    public (MemberId Peer, MonotonicTime Until) SlowLink { get; set; }

    /// <summary>Takes one input that waits, if the one drawn has any.</summary>
    public void Step(Random random)
    {
        int choice = random.Next(10);
        if (choice == 0 && Changes.TryDequeue(out Action<LockSpaceCore>? change))
        {
            change(core);
        }
        else if (choice < 4 && Connections.FindAll(each => each.Up.Count > 0) is { Count: > 0 } talking)
        {
            Connection from = talking[random.Next(talking.Count)];
            Handle(from, from.Up.Dequeue());
        }
        else if (_inbox.Where(each => each.Value.Count > 0 && !IsSlow(each.Key)).ToArray() is { Length: > 0 } links)
        {
            (MemberId peer, Queue<byte[]> link) = links[random.Next(links.Length)];
            core.Receive(peer, LockMessageCodec.Decode(link.Dequeue()), group.Now);
        }
        else if (core.NextTick <= group.Now)
        {
            core.Tick(group.Now);
        }

        CarryOut();
    }

    private bool IsSlow(MemberId peer) => peer == SlowLink.Peer && group.Now < SlowLink.Until;

    private void Handle(Connection from, ClientMessage message)
    {
        if (message.TakeLock is { } take)
        {
            group.Register(self.Id, from.User);
            Take(from, take, take.Mode);
        }
        else if (message.ConvertLock is { } convert)
        {
            Convert(from, convert);
        }
        else if (message.CancelConversion is { } cancel)
        {
            core.Cancel(from.Locks[cancel.Lock], group.Now);
        }
        else if (message.ReleaseLock is { } release)
        {
            Release(from, release.Lock, (LockFlags)release.Flags, ValueContents.Copy(release.Value.Span));
        }
        else if (message.ReplayLocks is { } replay)
        {
            Restore(from, replay);
        }
        else
        {
            Array.ForEach([.. from.Locks.Keys.OrderDescending()], number => Release(from, number, LockFlags.IvValBlk, default));
        }
    }

    private void Restore(Connection from, ReplayLocks replay)
    {
        ReplayedLock[] held = [.. replay.Locks.Where(each => each.Held is not null)];
        if (held.Length > 0 && !core.TakesReplays)
        {
            from.Down.Enqueue(new ServerMessage { Refused = new Refused { IsFinal = true } });
            return;
        }

        if (replay.Locks.Count > 0 && group.Fault != ReplayFault.NotRegistered)
        {
            group.Register(self.Id, from.User);
        }

        foreach (ReplayedLock each in held)
        {
            LockGrant grant = each.Held.ToGrant();
            LockId id = Take(from, each.Take, each.Held.Mode);
            core.Restore(id, new RestoredLock(from.Former, grant.Token)
            {
                Value = grant.Value,
                IsValueValid = grant.IsValueValid,
                ValueSequence = each.Held.ValueSequence,
            });
            if (each.Convert is not null)
            {
                group.Checker.Count("replayed conversion");
                Convert(from, each.Convert);
                core.RestoreConversion(id, from.Former);
            }

            if (each.IsCanceled)
            {
                core.Cancel(id, group.Now);
            }

            group.Checker.Count(each.Take.Parent == 0 ? "replayed lock" : "replayed sub-lock");
        }

        from.Down.Enqueue(new ServerMessage { Replayed = new Replayed() });
        foreach (ReplayedLock waiting in replay.Locks.Where(each => each.Held is null))
        {
            group.Checker.Count("replayed request");
            Take(from, waiting.Take, waiting.Take.Mode);
        }
    }

    private LockId Take(Connection from, TakeLock take, Mode mode)
    {
        LockId parent = take.Parent == 0 ? default : from.Locks[take.Parent];
        LockId id = core.Request(
            ResourceName.Create(take.Resource), mode.ToLockMode(), (LockFlags)take.Flags, group.Now, parent: parent);
        _locks[from.Locks[take.Lock] = id] = (from, take.Lock);
        return id;
    }

    private void Convert(Connection from, ConvertLock convert) => core.Convert(
        from.Locks[convert.Lock], convert.Mode.ToLockMode(), (LockFlags)convert.Flags, group.Now,
        value: ValueContents.Copy(convert.Value.Span));

    private void Release(Connection from, ulong number, LockFlags flags, ValueContents value)
    {
        if (from.Locks.Remove(number, out LockId id) && _locks.Remove(id))
        {
            core.Unlock(id, group.Now, (core.ValueOf(id, out _).IsNone ? LockFlags.None : flags) | LockFlags.ForceUnlock, value);
        }
    }

    private void CarryOut()
    {
        if (core.Visited > group.SliceSize)
        {
            group.Checker.Violations.Add($"work: {self.NodeName} visited {core.Visited} entries in one input");
        }

        foreach (OutgoingMessage message in core.Effects.Messages)
        {
            if (group.Members.Find(each => each.Self.Id == message.To) is { IsRunning: true } receiver)
            {
                receiver._inbox.TryAdd(self.Id, []);
                receiver._inbox[self.Id].Enqueue(LockMessageCodec.Encode(message.Message));
            }
        }

        group.Checker.Violations.AddRange(core.Effects.Missing.Select(id => $"missing: the master of {id} does not know it"));
        foreach (LockCompletion done in core.Effects.Completions)
        {
            if (!_locks.TryGetValue(done.Id, out (Connection Of, ulong Number) asked))
            {
                continue;
            }

            if (done.Status == LockStatus.Lost)
            {
                asked.Of.User.OnRefused(asked.Number);
                continue;
            }

            ValueContents value = core.ValueOf(done.Id, out bool isValid);
            Held held = new LockGrant(done.Mode, done.Token, done.Demoted) { Value = value, IsValueValid = isValid }.ToWire();
            held.ValueSequence = core.ValueSequenceOf(done.Id);
            asked.Of.Down.Enqueue(done.Status == LockStatus.Granted
                ? new ServerMessage { Granted = new Granted { Lock = asked.Number, Held = held } }
                : new ServerMessage { Failed = new Failed { Lock = asked.Number, Held = done.Operation > 1 ? held : null } });
        }

        core.Effects.Clear();
    }

    /// <summary>What is under way between a user and its lockd. What the lockd has sent arrives after its end too.</summary>
    internal sealed record Connection(ReplayLockd Lockd, ReplayUser User, MemberId Former)
    {
        public Queue<ClientMessage> Up { get; } = [];

        public Queue<ServerMessage> Down { get; } = [];

        public Dictionary<ulong, LockId> Locks { get; } = [];
    }
}
