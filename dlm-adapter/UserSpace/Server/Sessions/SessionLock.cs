using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A client's lock in the lock space: passes on what the space says.</summary>
internal sealed class SessionLock(Session session, ulong number, int adoptsFrom) : HostedLock, IClientLock
{
    // Far above the numbers of sessions, and within what released tools take for one.
    private const uint FirstAlias = 1_000_000_000;

    private static uint s_aliases;

    // Under the space's gate.
    private Rarities? _rare = adoptsFrom == 0 ? null : new() { AdoptsFrom = adoptsFrom };

    public Session Session => session;

    public ulong Number => number;

    /// <summary>As the client named it.</summary>
    public string? Owner { get; set; }

    /// <summary>The mode of its first request, if that is for the whole resource.</summary>
    public LockMode Asked { get; set; }

    /// <summary>Its place in the <see cref="GrantRecord"/>; 0: none.</summary>
    public int Slot { get; set; }

    /// <summary>It is being released. Releasing its sub-locks first may still complete its conversion.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>The client may have missed that a former lockd demoted it, so the next answer reports that.</summary>
    public bool OwesDemotion { get; set; }

    /// <summary>How many requests and conversions the client has sent for it.</summary>
    public uint Operations { get; set; } = 1;

    /// <summary>It was requested to adopt an orphan.</summary>
    public bool IsAdoption { get; set; }

    /// <summary>Whether a blocking notice starts a deadline, where the lock space sets one.</summary>
    public bool HasNoticeTimeout { get; set; }

    /// <summary>The session number under which it was listed, if that is not its session's.</summary>
    public uint? Alias => _rare?.Alias;

    internal override int AdoptsFrom => _rare?.AdoptsFrom ?? 0;

    /// <summary>A grant as the client gets it, and replays it. Under the space's gate.</summary>
    public Held ToHeld(LockGrant grant)
    {
        Held held = grant.ToWire();
        if (session.Replay is { } replay)
        {
            held.ValueSequence = grant.Value.IsNone ? 0 : session.Space.Replay.ValueSequenceOf(this);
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
            session.Send(_rare?.Failure ?? new ServerMessage { Granted = new Granted { Lock = number, Held = ToHeld(held) } });
        }

        session.Notices?.OnProgress(this); // The client may see the notice for the first time.
        for (PendingNotices notices = _rare?.Notices ?? default; notices.TryTake(held.Mode, out LockMode blocked);)
        {
            session.Send(new ServerMessage { Blocking = new Blocking { Lock = number, Mode = blocked.ToWire() } });
        }
    }

    /// <summary>Its sub-locks, and theirs. Under the space's gate.</summary>
    public SessionLock[] ListLocksBelow() => SubLocks is { Count: > 0 } below
        ? [.. below.Cast<SessionLock>().SelectMany(each => each.ListLocksBelow().Append(each))]
        : [];

    /// <summary>An operator has ended it or a master has refused it, and its session goes on. Under the space's gate.</summary>
    public void NoteEnded() => (_rare ??= new()).IsEnded = true;

    public LockProcess DescribeProcess() => new()
    {
        Id = session.Process.Id,
        Command = session.Client.Command,
        Session = session.Inquiries.Hello.TakesLockEnded ? TakeAlias() : session.Number,
        SessionEnded = (session.IsEnded && !session.IsInDoubt) || _rare is { IsEnded: true } ? true : null,
        InDoubt = session.IsInDoubt ? true : null,
        Evicted = session.IsEvicted ? true : null,
        NoticeLeftMs = session.Notices?.MillisecondsLeft(this),
    };

    protected internal override void OnGranted(LockGrant held)
    {
        _rare?.Failure = null;
        _rare?.Notices = default;
        session.NoteAnswered(this);
        held = Record(held, Operations);

        // A session that has ended is about to give up this request, too.
        if (session.IsEnded)
        {
            return;
        }

        if (held.IsPlain && session.DirectLink is { } link)
        {
            SendPlain(link, held);
        }
        else
        {
            session.Send(new ServerMessage { Granted = new Granted { Lock = number, Held = ToHeld(held) } });
        }
    }

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held)
    {
        if (held is null)
        {
            session.Forget(number); // Before the answer: the client may use the number again once it has it.
        }
        else
        {
            held = Record(held.Value, Operations - 1);
        }

        if (!session.IsEnded)
        {
            ServerMessage failed = Session.ToFailed(number, failure, text, held is { } kept ? ToHeld(kept) : null);
            if (held is not null)
            {
                (_rare ??= new()).Failure = failed;
            }

            session.Send(failed);
        }
    }

    protected internal override void OnBlocking(LockMode mode)
    {
        (_rare ??= new()).Notices.Add(mode);
        if (HasNoticeTimeout)
        {
            session.Notices?.OnNotice(this);
        }

        session.Send(new ServerMessage { Blocking = new Blocking { Lock = number, Mode = mode.ToWire() } });
    }

    protected internal override void OnGlimpse(Action<Mastering.WriterAnswer> reply) => session.Inquiries.Ask(number, reply);

    protected internal override Mastering.LockUse? OnUseQuestion(Mastering.UseQuestion question) =>
        session.Inquiries.AskUse(number, question);

    protected internal override void OnLost(string reason)
    {
        // When the space ends, the session tells its client once for all locks. Otherwise this one alone is lost.
        if (!session.Space.Loss.IsLost)
        {
            session.LogRefusal(reason);
            if (Held is { } refused)
            {
                Record(refused, Operations);
            }

            // Not on this thread: the space is in the middle of its reports, and ending a session gives up requests.
            _ = Task.Run(() =>
            {
                if (session.TryEndRefused(this, reason))
                {
                    return;
                }

                session.End(reason);
                session.Evict();
                if (session.IsInDoubt)
                {
                    session.Drop(this); // The record was out of date, so the client has released it long ago.
                }
            });
        }
    }

    private void SendPlain(StreamLink link, LockGrant grant)
    {
        Span<byte> held = stackalloc byte[PlainWriter.MaxBytes], message = stackalloc byte[PlainWriter.MaxBytes];
        held = held[..PlainWriter.WriteHeld(grant.Mode.ToWire(), grant.Token.Value, held)];
        ulong seal = session.Replay?.Seals is { } seals ? seals.SealOf(PlaceIn(seals), held) : 0;
        link.TrySend(message[..PlainWriter.WriteGranted(number, held, seal, message)]);
    }

    // What its grants are sealed to.
    private ulong PlaceIn(LockSeals seals) =>
        seals.PlaceOf((Parent as SessionLock)?.PlaceIn(seals) ?? session.TopPlace, Resource.Text);

    // The Python client of 0.8.0 had a session for each lock, so scripts end one lock by the session that is listed for it.
    private uint TakeAlias()
    {
        lock (session.Space.Gate)
        {
            _rare ??= new();
            return _rare.Alias ??= FirstAlias + (Interlocked.Increment(ref s_aliases) % FirstAlias);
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

        if (Slot != 0 || (!session.IsEnded && !IsForgotten))
        {
            session.Record?.Write(this, operations);
        }

        return held;
    }

    /// <summary>What most locks never need.</summary>
    private sealed class Rarities
    {
        // What a client that has lost its connection may have missed.
        public ServerMessage? Failure;
        public PendingNotices Notices;

        public int AdoptsFrom { get; init; }

        public uint? Alias { get; set; }

        public bool IsEnded { get; set; }
    }
}
