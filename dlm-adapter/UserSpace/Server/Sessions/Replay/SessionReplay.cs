using System.Runtime.CompilerServices;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Leads clients that come back to their sessions, and hands all sessions over when lockd is to be restarted.</summary>
internal sealed class SessionReplay(IMembershipClient membership, LockdSettings settings, OpenSessions sessions, ILogger logger)
{
    /// <summary>Why a session ends in this lockd that goes on in the next.</summary>
    public const string Restarts = "lockd is restarting";

    // For the last releases, and the value blocks with them, to reach their masters.
    private static readonly TimeSpan FlushPause = TimeSpan.FromMilliseconds(50);

    // For each message of a replay.
    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly ConditionalWeakTable<LockSpaceHost, SpaceReplay> _spaces = [];
    private readonly ReplayFiles _files = new(settings.ClientSocket, logger);
    private LockSeals? _seals;
    private volatile Restarting? _restarting;

    public ReplayFiles Files => _files;

    /// <summary>Where clients find a clusterd that stops (member.proto); empty if that is not known.</summary>
    public string StopSocket { get; } =
        settings.StopSocket ?? (settings.MemberSocket is { } path ? $"{Path.GetFullPath(path)}.stop" : "");

    /// <summary>How long a client has to stop using the locks that it has lost.</summary>
    public TimeSpan Grace => settings.FarewellTimeout;

    public bool IsHandingOver => _restarting is not null;

    /// <summary>
    /// Whether a member's sessions can be resumed. A client without a connection does not learn of a lost lease, so its locks
    /// must be protected by its registration as a holder, and by a fence if its node fails.
    /// </summary>
    public bool IsOffered(LockSpaceHost member) =>
        settings.ReplayWindow > TimeSpan.Zero && member.GroupMembership.TracksHolders && !member.AcceptsExpiredLease;

    /// <summary>Null where no session is resumed.</summary>
    public SpaceReplay? For(ServedSpace space) => IsOffered(space.Host) ? TermsOf(space) : null;

    /// <summary>Recorded locks are restored also where no session is resumed.</summary>
    public SpaceReplay TermsOf(ServedSpace space)
    {
        lock (_gate)
        {
            LockSeals seals = _seals ??= new LockSeals(_files.LoadKey());
            return _spaces.GetValue(
                space.Host, host => new SpaceReplay(host, membership, settings.ReplayWindow, seals, _files, logger));
        }
    }

    /// <summary>Serves a link whose Hello names a session. False: that was a former lockd's, and needs a new one here.</summary>
    public async Task<bool> TryResumeAsync(ClientProcess client, ServedSpace space, Hello hello, IClientLink link)
    {
        Session? known = sessions.In(space.Host).FirstOrDefault(each => each.Client == client && each.Continues(hello.Resume));
        if (IsHandingOver || known is { WasAttached: false })
        {
            string reason = IsHandingOver ? Restarts : "an earlier attempt to replay this session is still at work";
            link.TrySend(new ServerMessage { Refused = new Refused { Reason = reason } });
        }
        else if (known is { IsEnded: false, Links: { } links })
        {
            known.NoteReturn(hello);
            await links.OfferAsync(link).ConfigureAwait(false);
        }
        else if (known is not null || hello.Resume.Member == space.Host.Id.Value)
        {
            Refuse(client, space.Host, link, known?.EndReason ?? "this process has no such session; its window may have passed");
        }
        else if (!hello.CanResume || For(space) is null)
        {
            Refuse(client, space.Host, link, $"this lockd does not resume sessions in lock space '{space.Host.Name}'");
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>
    /// Refuses a replay that can never succeed, although its lock space is not joined. A node that is down rejoins only after its
    /// holders have let go, so they must not try for the rest of their window.
    /// </summary>
    public bool TryRefuseWhileDown(ClientProcess client, Hello hello, IClientLink link)
    {
        const string Reason = "this node has been down since the locks were granted";
        MembershipSnapshot now = membership.Current;
        if (hello.Resume is not { } former
            || now.Position.Index <= former.Member
            || now.Find(now.Self) is not { State: NodeLifeState.Down })
        {
            return false;
        }

        Log.ClientRefused(logger, client.Identity.Id, Reason);
        link.TrySend(new ServerMessage { Refused = Session.Final(Reason) });
        return true;
    }

    /// <summary>Reads the replay that follows a Welcome, and attaches the link. Null, or why that failed.</summary>
    public async Task<string?> ReplayAsync(Session session, IClientLink link, CancellationToken stop)
    {
        Refused? refusal;
        try
        {
            refusal = await ReadAsync(link, stop).ConfigureAwait(false) is { } locks
                ? await session.ReplayAsync(link, locks).ConfigureAwait(false)
                : Session.Final("the replay exceeds --max-locks-per-process or --max-memory");
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidDataException)
        {
            refusal = new Refused { Reason = $"the replay failed: {e.Message}", IsFinal = e is InvalidDataException };
        }

        if (refusal is null)
        {
            ReplayLog.Resumed(logger, session.Number, session.Process.Id, session.Space.Name, session.Locks);
        }
        else if (refusal.IsFinal)
        {
            Refuse(session.Client, session.Space, link, refusal.Reason);
            session.End(refusal.Reason);
        }

        return refusal?.Reason;
    }

    /// <summary>Hands a session over if lockd is doing that; for one that has just been opened.</summary>
    public void HandOverIfDue(Session session)
    {
        if (_restarting is { } restarting)
        {
            session.HandOver(restarting);
        }
    }

    /// <inheritdoc cref="Lockd.HandOverAsync"/>
    public async Task HandOverAsync()
    {
        // The next lockd starts when this one has exited, and this one waits for the clients that lose their locks.
        TimeSpan wait = settings.ReplayWindow + settings.FarewellTimeout;
        if (sessions.All().Any(session => !session.SurvivesRestart && !session.CanBeLeft && session.HoldsAny))
        {
            wait += (2 * settings.FarewellTimeout) + settings.LingerTimeout;
        }

        _restarting = new Restarting { WaitMs = (uint)Math.Min(wait.TotalMilliseconds, int.MaxValue) };
        Session[] all = sessions.All();
        Array.ForEach(all, HandOverIfDue);
        Session[] handed = Array.FindAll(all, session => session.IsHandedOver);
        if (handed.Length == 0)
        {
            return;
        }

        ReplayLog.HandingOver(logger, handed.Length, wait.TotalSeconds);
        await Task.WhenAll(handed.Select(session => session.Ending))
            .WaitAsync(settings.FarewellTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(handed, session => session.StopReceiving());
        await Task.Delay(FlushPause).ConfigureAwait(false);
    }

    private void Refuse(ClientProcess client, LockSpaceHost space, IClientLink link, string reason)
    {
        ReplayLog.Refused(logger, client.Identity.Id, space.Name, reason);
        link.TrySend(new ServerMessage { Refused = Session.Final(reason) });
    }

    // Null when it is more than one process may have.
    private async Task<List<ReplayedLock>?> ReadAsync(IClientLink link, CancellationToken stop)
    {
        List<ReplayedLock> locks = [];
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        for (long bytes = 0; locks.Count <= settings.MaxLocksPerProcess && bytes <= settings.MaxMemoryBytes / 4;)
        {
            deadline.CancelAfter(MessageTimeout);
            ClientMessage message = await link.ReceiveAsync(deadline.Token).ConfigureAwait(false);
            if (message.ReplayLocks is not { } batch
                || batch is { IsLast: false, Locks.Count: 0 }
                || batch.Locks.Any(IsMalformed))
            {
                throw new InvalidDataException(
                    "ReplayLocks must follow, with a TakeLock for each lock and a Held for each conversion");
            }

            locks.AddRange(batch.Locks);
            bytes += batch.CalculateSize();
            if (batch.IsLast && locks.Count <= settings.MaxLocksPerProcess)
            {
                return locks;
            }
        }

        return null;
    }

    private static bool IsMalformed(ReplayedLock each) =>
        each.Take is null || (each.Convert is { } convert && (each.Held is null || convert.Lock != each.Take.Lock));
}
