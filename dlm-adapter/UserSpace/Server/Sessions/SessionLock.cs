using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A client's lock in the lock space: passes on what the space says.</summary>
/// <remarks>There may be millions. It takes 104 bytes, and one byte more would cost eight.</remarks>
internal sealed class SessionLock(LockOwner owner, ulong number) : HostedLock, IClientLock
{
    // Far above the numbers of sessions, and within what released tools take for one.
    private const uint FirstAlias = 1_000_000_000;

    private static uint s_aliases;

    private readonly RequestTerms _terms;

    public Session Session => owner.Session;

    public ulong Number => number;

    /// <summary>As the client named it.</summary>
    public string? OwnerName => owner.Name;

    /// <summary>The mode of its first request, if that is for the whole resource.</summary>
    public LockMode Asked
    {
        get => (LockMode)(_terms & RequestTerms.Mode);
        init => _terms |= (RequestTerms)value & RequestTerms.Mode;
    }

    /// <summary>Its place in the <see cref="GrantRecord"/>; 0: none.</summary>
    public int Slot { get; set; }

    /// <summary>It is being released. Releasing its sub-locks first may still complete its conversion.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>The client may have missed that a former lockd demoted it, so the next answer reports that.</summary>
    public bool OwesDemotion
    {
        get => Rare is { OwesDemotion: true };
        set => (value ? MakeRare() : Rare)?.OwesDemotion = value;
    }

    /// <summary>How many requests and conversions the client has sent for it.</summary>
    public uint Operations { get; set; } = 1;

    /// <summary>It was requested to adopt an orphan.</summary>
    public bool IsAdoption
    {
        get => (_terms & RequestTerms.Adoption) != 0;
        init => _terms |= value ? RequestTerms.Adoption : 0;
    }

    /// <summary>Whether a blocking notice starts a deadline, where the lock space sets one.</summary>
    public bool HasNoticeTimeout
    {
        get => (_terms & RequestTerms.NoticeTimeout) != 0;
        init => _terms |= value ? RequestTerms.NoticeTimeout : 0;
    }

    /// <inheritdoc cref="AdoptsFrom"/>
    public int FormerProcess
    {
        get => Rare?.FormerProcess ?? 0;
        init => (value == 0 ? null : MakeRare())?.FormerProcess = value;
    }

    /// <summary>The session number under which it was listed, if that is not its session's.</summary>
    public uint? Alias => Rare?.Alias;

    internal override int AdoptsFrom => FormerProcess;

    internal override string? Owner => owner.Qualified;

    // Under the space's gate.
    private Rarities? Rare => (Rarities?)KnownExtras;

    /// <summary>A grant as the client gets it, and replays it. Under the space's gate.</summary>
    public Held ToHeld(LockGrant grant)
    {
        Held held = grant.ToWire();
        if (Session.Replay is { } replay)
        {
            held.ValueSequence = grant.Value.IsNone ? 0 : Session.Space.Replay.ValueSequenceOf(this);
            held.Seal = replay.Seals.SealOf(PlaceIn(replay.Seals), held);
        }

        return held;
    }

    /// <summary>Repeats the blocking notices since its newest grant, and before them the answer if there is one.</summary>
    public void SendAgain(bool withAnswer)
    {
        if (Held is not { } held)
        {
            return;
        }

        if (withAnswer && State == HostedLockState.Held)
        {
            Session.Send(Rare?.Failure ?? new ServerMessage { Granted = new Granted { Lock = number, Held = ToHeld(held) } });
        }

        Session.Notices?.OnProgress(this); // The client may see the notice for the first time.
        for (PendingNotices notices = Rare?.Notices ?? default; notices.TryTake(held.Mode, out LockMode blocked);)
        {
            Session.Send(new ServerMessage { Blocking = new Blocking { Lock = number, Mode = blocked.ToWire() } });
        }
    }

    /// <summary>Its sub-locks, and theirs. Under the space's gate.</summary>
    public SessionLock[] ListLocksBelow() => SubLocks is { Count: > 0 } below
        ? [.. below.Cast<SessionLock>().SelectMany(each => each.ListLocksBelow().Append(each))]
        : [];

    /// <summary>An operator has ended it or a master has refused it, and its session goes on. Under the space's gate.</summary>
    public void NoteEnded() => MakeRare().IsEnded = true;

    public LockProcess DescribeProcess() => new()
    {
        Id = Session.Process.Id,
        Command = Session.Client.Command,
        Session = Session.Inquiries.Hello.TakesLockEnded ? TakeAlias() : Session.Number,
        SessionEnded = (Session.IsEnded && !Session.IsInDoubt) || Rare is { IsEnded: true } ? true : null,
        InDoubt = Session.IsInDoubt ? true : null,
        Evicted = Session.IsEvicted ? true : null,
        NoticeLeftMs = Session.Notices?.MillisecondsLeft(this),
    };

    protected internal override void OnGranted(LockGrant held)
    {
        Rare?.Failure = null;
        Rare?.Notices = default;
        Session.NoteAnswered(this);
        held = Record(held, Operations);

        // A session that has ended is about to give up this request, too.
        if (Session.IsEnded)
        {
            return;
        }

        if (held.IsPlain && Session.DirectLink is { } link)
        {
            SendPlain(link, held);
        }
        else
        {
            Session.Send(new ServerMessage { Granted = new Granted { Lock = number, Held = ToHeld(held) } });
        }
    }

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held)
    {
        if (held is null)
        {
            Session.Forget(number); // Before the answer: the client may use the number again once it has it.
        }
        else
        {
            held = Record(held.Value, Operations - 1);
        }

        if (!Session.IsEnded)
        {
            ServerMessage failed = Session.ToFailed(number, failure, text, held is { } kept ? ToHeld(kept) : null);
            if (held is not null)
            {
                MakeRare().Failure = failed;
            }

            Session.Send(failed);
        }
    }

    protected internal override void OnBlocking(LockMode mode)
    {
        MakeRare().Notices.Add(mode);
        if (HasNoticeTimeout)
        {
            Session.Notices?.OnNotice(this);
        }

        Session.Send(new ServerMessage { Blocking = new Blocking { Lock = number, Mode = mode.ToWire() } });
    }

    protected internal override void OnGlimpse(Action<Mastering.WriterAnswer> reply) => Session.Inquiries.Ask(number, reply);

    protected internal override Mastering.LockUse? OnUseQuestion(Mastering.UseQuestion question) =>
        Session.Inquiries.AskUse(number, question);

    protected internal override void OnLost(string reason)
    {
        // When the space ends, the session tells its client once for all locks. Otherwise this one alone is lost.
        if (!Session.Space.Loss.IsLost)
        {
            Session.LogRefusal(reason);
            if (Held is { } refused)
            {
                Record(refused, Operations);
            }

            // Not on this thread: the space is in the middle of its reports, and ending a session gives up requests.
            _ = Task.Run(() =>
            {
                if (Session.TryEndRefused(this, reason))
                {
                    return;
                }

                Session.End(reason);
                Session.Evict();
                if (Session.IsInDoubt)
                {
                    Session.Drop(this); // The record was out of date, so the client has released it long ago.
                }
            });
        }
    }

    private protected override Extras NewExtras() => new Rarities();

    private Rarities MakeRare() => (Rarities)MakeExtras();

    private void SendPlain(StreamLink link, LockGrant grant)
    {
        Span<byte> held = stackalloc byte[PlainWriter.MaxBytes], message = stackalloc byte[PlainWriter.MaxBytes];
        held = held[..PlainWriter.WriteHeld(grant.Mode.ToWire(), grant.Token.Value, held)];
        ulong seal = Session.Replay?.Seals is { } seals ? seals.SealOf(PlaceIn(seals), held) : 0;
        link.TrySend(message[..PlainWriter.WriteGranted(number, held, seal, message)]);
    }

    // What its grants are sealed to.
    private ulong PlaceIn(LockSeals seals) =>
        seals.PlaceOf((Parent as SessionLock)?.PlaceIn(seals) ?? Session.TopPlace, Resource.Text);

    // The Python client of 0.8.0 had a session for each lock, so scripts end one lock by the session that is listed for it.
    private uint TakeAlias()
    {
        lock (Session.Space.Gate)
        {
            return MakeRare().Alias ??= FirstAlias + (Interlocked.Increment(ref s_aliases) % FirstAlias);
        }
    }

    // The client of an ended session learns of no new lock.
    private LockGrant Record(LockGrant held, uint operations)
    {
        if (OwesDemotion)
        {
            Held = held = held with { Demoted = true };
            OwesDemotion = false;
        }

        if (Slot != 0 || (!Session.IsEnded && !IsForgotten))
        {
            Session.Record?.Write(this, operations);
        }

        return held;
    }

    [Flags]
    private enum RequestTerms : byte
    {
        Mode = 0x0F,
        Adoption = 0x10,
        NoticeTimeout = 0x20,
    }

    private sealed class Rarities : Extras
    {
        // What a client that has lost its connection may have missed.
        public ServerMessage? Failure;
        public PendingNotices Notices;

        public int FormerProcess { get; set; }

        public bool OwesDemotion { get; set; }

        public uint? Alias { get; set; }

        public bool IsEnded { get; set; }
    }
}
