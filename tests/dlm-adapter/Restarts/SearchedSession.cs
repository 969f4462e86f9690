using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Simulation.Sessions;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>
/// The client's session in one lockd. It takes tickets and writes the record in the order of lockd's <c>Session</c>.
/// </summary>
internal sealed class SearchedSession(RestartWorld world, SearchedServer server, GrantRecord record, RecordedSession entry)
{
    private static readonly RecordedLock s_lock = new(1, ResourceName.Create("r"), new(LockMode.EX, new(1), Demoted: false));

    private HolderTicket? _ticket;

    // The ticket whose answer it awaits, and what for.
    private HolderTicket? _asked;
    private Purpose _purpose;
    private MemberId _replayedFrom;
    private bool _isInDoubt;
    private bool _isReported;

    private enum Purpose
    {
        None,
        Protection,
        Replay,
        Request,
    }

    public MemberId Member { get; } = server.Member;

    public bool IsAttached { get; set; }

    public bool TakesRequest => _purpose == Purpose.None && !IsOver;

    public bool TakesReturn => TakesRequest && !IsAttached;

    // Where the record has its lock; 0: it has none.
    private int Slot { get; set; }

    private bool IsOver => _isReported || !world.Client.IsAlive;

    private Registration Name => new(Member, SearchedClient.Process);

    private Registrations Registrations => server.Core.Registrations;

    public void Restore()
    {
        (Slot, world.Group.LockFrom, _isInDoubt) = (record.Place(entry).Single().Slot, entry.Protector, true);
        Protect();
    }

    public void Request() => (_purpose, _asked) = (Purpose.Request, _ticket is null ? Registrations.Take(Name, record) : null);

    public void BeginReplay() =>
        (_purpose, _asked, _replayedFrom) = (Purpose.Replay, Registrations.Take(Name, record), world.Client.Known);

    public void ReleaseLock()
    {
        record.Erase(Slot);
        (Slot, world.Group.LockFrom) = (0, null);
    }

    /// <summary>Whether the report names it, so that it closes.</summary>
    public bool Hear(HolderReport report)
    {
        bool isNamed = report.Names(SearchedClient.NameAt(Member), key: 0) || (_isInDoubt && report.Names(entry.Name, key: 0));
        _isReported |= isNamed;
        return isNamed;
    }

    public void ListSteps(List<RestartStep> steps)
    {
        if (_asked is not null)
        {
            if (_asked.IsAnswered)
            {
                steps.Add(new("the session goes on with its ticket for", TakeAnswer, Subject: _purpose));
            }
        }
        else if (IsOver)
        {
            steps.Add(new("lockd closes the session", Close));
        }
        else if (_purpose == Purpose.Request && !world.Group.TakesReplays)
        {
            steps.Add(new("lockd grants the lock", Grant));
        }
        else if (world.Left.Idles > 0 && IsAttached && _purpose == Purpose.None && Slot == 0 && _ticket is not null)
        {
            steps.Add(new("lockd finds the session idle", Idle, IsOwed: false));
        }
    }

    private void Protect() => (_purpose, _asked) = (Purpose.Protection, server.Core.Protect(entry, Name, tracksOrigins: true));

    private void TakeAnswer()
    {
        (HolderTicket answered, Purpose purpose) = (_asked!, _purpose);
        (_asked, _purpose) = (null, Purpose.None);
        if (!answered.IsRegistered)
        {
            Registrations.Return(answered);
            if (purpose == Purpose.Protection && !IsOver)
            {
                Protect();
            }
        }
        else if (purpose == Purpose.Replay)
        {
            Admit(answered);
        }
        else
        {
            (_ticket, _purpose) = (answered, purpose == Purpose.Request ? purpose : Purpose.None);
        }
    }

    private void Admit(HolderTicket ticket)
    {
        if (_ticket is not null)
        {
            Registrations.Supersede(_ticket, ticket, SearchedClient.NameAt(_replayedFrom));
        }

        _ticket = ticket;
        if (!world.Client.Holds)
        {
            ReleaseLock();
        }
        else if (!_isInDoubt)
        {
            RestartAudit.Require(server.MayRestore(_replayedFrom), "S3: the replay of a lock that is in use is refused");
            (Slot, world.Group.LockFrom) = (record.Write(entry, Slot, s_lock), _replayedFrom);
        }

        (entry.Name, entry.FormerName) = (SearchedClient.NameAt(Member), SearchedClient.NameAt(_replayedFrom));
        record.Save(entry);
        (_isInDoubt, IsAttached) = (false, true);
        world.Client.Unread = world.Client.Known == MemberId.None ? MemberId.None : Member;
    }

    private void Grant()
    {
        Registrations.Wake(_ticket!);
        Slot = record.Write(entry, Slot, s_lock);
        record.Save(entry);
        (_purpose, world.Group.LockFrom, world.Client.Holds) = (Purpose.None, Member, true);
    }

    private void Idle()
    {
        world.Left.Idles--;
        if (!Registrations.TryKeepIdle(_ticket!, static () => new SimulatedMark()))
        {
            Registrations.Return(_ticket!);
            _ticket = null;
        }
    }

    private void Close()
    {
        record.End(entry);
        ReleaseLock();
        if (_ticket is not null)
        {
            Registrations.Return(_ticket);
        }

        server.Session = null;
    }
}
