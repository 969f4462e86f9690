using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Google.Protobuf;
using Held = Cluster.Locks.UserSpace.Protocol.Held;

namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>A process with one session: the client library's real ledger, a model of its reconnection, and a user.</summary>
internal sealed class ReplayUser(ReplayGroup group, int node)
{
    private const int ValueBytes = 32;

    private readonly ReplayLedger _ledger = new();
    private readonly List<Wish> _wishes = [];
    private readonly List<MemberId> _welcomed = [];
    private readonly List<MemberId> _toRelease = [];
    private readonly List<ulong> _outdated = [];
    private List<ClientMessage>? _outbox = [];
    private ReplayLockd.Connection? _connection;
    private (TakeLock Take, Held Held)? _released;
    private MemberId _former;
    private ulong _lastNumber;

    public int Node => node;

    /// <summary>It has stopped using its locks for good.</summary>
    public bool IsOver { get; private set; }

    public bool IsAway => _outbox is not null;

    public bool HoldsAny => _wishes.Exists(each => each.Held is not null);

    public bool IsWaiting => _wishes.Exists(each => each.Asked is not null);

    /// <summary>The client library's next step.</summary>
    public void Step(Random random)
    {
        ReplayLockd? running = group.RunningOn(node);
        if (running is not null && _toRelease.Count > 0 && random.Next(2) == 0)
        {
            group.Release(_toRelease[0], this);
            _toRelease.RemoveAt(0);
        }
        else if (IsOver)
        {
            return;
        }
        else if (_connection is null)
        {
            Connect(running, random);
        }
        else if (_connection.Down.TryDequeue(out ServerMessage? message))
        {
            Read(message);
        }
        else if (!_connection.Lockd.IsRunning)
        {
            if (_outbox is not null && HoldsAny)
            {
                group.Checker.Count("restart during replay");
            }

            (_connection, _outbox) = (null, _outbox ?? []);
        }
    }

    /// <summary>The user's next step.</summary>
    public void Act(Random random)
    {
        Wish? wish = _wishes.Count > 0 && random.Next(4) > 0 ? _wishes[random.Next(_wishes.Count)] : null;
        LockMode mode = (LockMode)random.Next(LockCompatibility.ModeCount);
        int choice = random.Next(4);
        if (_outdated.Count > 0 && choice == 0)
        {
            Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = _outdated[0] } });
            _outdated.RemoveAt(0);
        }
        else if (wish is null || (choice == 1 && wish is { Held: not null, Parent: null }))
        {
            Take(wish is null ? $"{"rv"[random.Next(2)]}{random.Next(2)}" : "below", mode, wish);
        }
        else if (choice == 0)
        {
            Release(wish);
        }
        else if (wish is { Held: not null, Asked: null })
        {
            Convert(wish, mode, choice == 2 && !LockCompatibility.IsExclusive(wish.Relied) ? LockFlags.ConvDeadlk : default);
        }
        else if (wish is { Held: not null, UsesValue: false })
        {
            Send(new ClientMessage { CancelConversion = new CancelConversion { Lock = wish.Take.Lock } });
        }
    }

    public void Take(string resource, LockMode mode, Wish? parent = null)
    {
        if (_wishes.Count >= 4)
        {
            return;
        }

        TakeLock take = new() { Lock = ++_lastNumber, Resource = resource, Mode = mode.ToWire() };
        take.Parent = parent?.Take.Lock ?? 0;
        Wish wish = new(take, parent) { Asked = mode };
        take.Flags = wish.UsesValue ? (uint)LockFlags.ValBlk : 0;
        _wishes.Add(wish);
        group.Checker.Add(wish);
        Send(new ClientMessage { TakeLock = take });
    }

    /// <summary>Its window has passed, or it disposes the client.</summary>
    public void GiveUp()
    {
        IsOver = true;
        _wishes.ForEach(group.Checker.Remove);
        _connection?.Up.Enqueue(new ClientMessage { Goodbye = new Goodbye() });
        _toRelease.AddRange(_welcomed);
    }

    /// <summary>The process ends, which the daemon sees without a lockd.</summary>
    public void Die()
    {
        GiveUp();
        _toRelease.ForEach(member => group.Release(member, this));
        _toRelease.Clear();
    }

    public void OnRefused(ulong number)
    {
        // A holder that was told that others may have had its resource has an older token than they had.
        if (!IsOver && _wishes.Find(each => each.Take.Lock == number) is { Held.Demoted: false } wish)
        {
            group.Checker.Violations.Add($"lost: the true holder's lock on {wish.Path} was refused");
        }

        group.Checker.Count("refused claim");
    }

    private void Convert(Wish wish, LockMode mode, LockFlags flags)
    {
        bool writes = wish.UsesValue && ValueBlockRules.OnGrant(wish.Relied, mode) == ValueTransfer.Written;
        ConvertLock convert = new() { Lock = wish.Take.Lock, Mode = mode.ToWire(), Flags = (uint)flags | wish.Take.Flags };
        convert.Value = wish.Writing = writes ? NewValue(wish) : ByteString.Empty;
        wish.Asked = mode;
        wish.Relied = flags == LockFlags.ConvDeadlk ? LockMode.NL : LockCompatibility.WhileConverting(wish.Relied, mode);
        Send(new ClientMessage { ConvertLock = convert });
    }

    private void Release(Wish wish)
    {
        _wishes.FindAll(each => each.Parent == wish).ForEach(Release);
        ReleaseLock release = new() { Lock = wish.Take.Lock };
        if (wish is { UsesValue: true, Asked: null } && LockCompatibility.IsExclusive(wish.Relied))
        {
            (release.Flags, release.Value) = ((uint)LockFlags.ValBlk, NewValue(wish));
        }
        else if (wish is { Asked: not null, Writing.IsEmpty: false })
        {
            (release.Flags, release.Value) = ((uint)LockFlags.ValBlk, wish.Writing); // The conversion may never be sent.
        }

        _released = wish is { UsesValue: false, Parent: null, Held: { } held } && !IsAway ? (wish.Take, held) : _released;
        _wishes.Remove(wish);
        group.Checker.Remove(wish);
        Send(new ClientMessage { ReleaseLock = release });
    }

    private ByteString NewValue(Wish wish) => ByteString.CopyFrom([group.Checker.Write(wish.Path), .. new byte[ValueBytes - 1]]);

    private void Send(ClientMessage message)
    {
        if (_outbox is not null)
        {
            _outbox.Add(message);
            return;
        }

        _ledger.Sent(message);
        _connection!.Up.Enqueue(message);
    }

    private void Connect(ReplayLockd? running, Random random)
    {
        if (running is null)
        {
            return;
        }

        if (HoldsAny && _released is { } once && random.Next(3) == 0)
        {
            // A faulty client also replays a lock that it has released. Its seal is genuine.
            TakeLock again = once.Take.Clone();
            _outdated.Add(again.Lock = ++_lastNumber);
            _ledger.Sent(new ClientMessage { TakeLock = again });
            _ledger.Received(new ServerMessage { Granted = new Granted { Lock = again.Lock, Held = once.Held } });
            _released = null;
        }

        ReplayLocks replay = Assert.Single(_ledger.ToReplay()).Clone();
        foreach (ReplayedLock each in replay.Locks)
        {
            each.Convert = group.Fault == ReplayFault.ConversionForgotten ? null : each.Convert;
            each.Take.Parent = group.Fault == ReplayFault.ParentForgotten ? 0 : each.Take.Parent;
        }

        _toRelease.AddRange(group.Fault == ReplayFault.ReleasedBeforeReplayed ? _welcomed : []);
        _welcomed.Add(running.Self.Id);
        running.Connections.Add(_connection = new ReplayLockd.Connection(running, this, _former));
        _connection.Up.Enqueue(new ClientMessage { ReplayLocks = replay });
    }

    private void Read(ServerMessage message)
    {
        _ledger.Received(message);
        if (message.Replayed is not null)
        {
            _former = _welcomed[^1];
            _toRelease.AddRange(_welcomed[..^1]);
            _welcomed.RemoveRange(0, _welcomed.Count - 1);
            List<ClientMessage> waiting = _outbox!;
            _outbox = null;
            waiting.ForEach(Send);
        }
        else if (message.Refused is not null)
        {
            group.Checker.Violations.Add("lost: a replay within the window was refused");
            GiveUp();
        }
        else if (_wishes.Find(each => each.Take.Lock == (message.Granted?.Lock ?? message.Failed.Lock)) is { } wish)
        {
            Answer(wish, message.Granted is null ? message.Failed.Held : message.Granted.Held, message.Granted is not null);
        }
    }

    private void Answer(Wish wish, Held? held, bool isGranted)
    {
        if (held is null)
        {
            Release(wish);
            return;
        }

        LockMode? before = wish.Held?.Mode.ToLockMode();
        (wish.Held, wish.Asked, wish.Relied) = (held, null, held.Mode.ToLockMode());
        group.Checker.CheckExclusion(wish);
        if (isGranted && LockCompatibility.IsExclusive(wish.Relied))
        {
            group.Checker.CheckToken(wish.Path, new FencingToken(held.Token));
        }

        bool reads = isGranted && ValueBlockRules.OnGrant(before, wish.Relied) == ValueTransfer.Returned;
        if (reads && wish.Relied > LockMode.CR && held.ValueValid)
        {
            group.Checker.CheckValue(wish.Path, held.Value[0]);
        }
    }

    /// <summary>A lock as its user sees it.</summary>
    internal sealed class Wish(TakeLock take, Wish? parent)
    {
        public TakeLock Take => take;

        public Wish? Parent => parent;

        public string Path { get; } = $"{parent?.Path}/{take.Resource}";

        public bool UsesValue => take.Resource[0] == 'v';

        public Held? Held { get; set; }

        /// <summary>The mode of the operation in flight.</summary>
        public LockMode? Asked { get; set; }

        /// <summary>What its newest conversion leaves in the value block.</summary>
        public ByteString Writing { get; set; } = ByteString.Empty;

        /// <summary>The mode that the user may act on.</summary>
        public LockMode Relied { get; set; }
    }
}
