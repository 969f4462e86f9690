using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>
/// A process with one session, as the client libraries run it. None of its steps is owed, so it may be paused anywhere.
/// </summary>
internal sealed class SearchedClient(RestartWorld world)
{
    // The members that have welcomed its session, and of which it may still use locks.
    private readonly List<MemberId> _welcomedBy = [];

    // Those that it is done with, until a lockd has confirmed its report.
    private readonly List<MemberId> _unreported = [];

    public static RecordedProcess Process { get; } = new(100, StartTicks: 1);

    public bool IsAlive { get; private set; } = true;

    /// <summary>It acts on its lock.</summary>
    public bool Holds { get; set; }

    /// <summary>The member by which it names its session.</summary>
    public MemberId Known { get; set; }

    /// <summary>The member whose answer to a replay it has yet to read. That may outlast the member, or be lost.</summary>
    public MemberId Unread { get; set; }

    public static SessionName NameAt(MemberId member) => new(member, Number: 1);

    public bool WillReportOn(MemberId member) => _welcomedBy.Contains(member) || _unreported.Contains(member);

    public void Welcomed(MemberId member)
    {
        _welcomedBy.Remove(member);
        _welcomedBy.Add(member);
        Unread = MemberId.None;
    }

    public void ListSteps(List<RestartStep> steps)
    {
        if (!IsAlive)
        {
            return;
        }

        SearchedSession? session = world.Server?.Session;
        bool isConnected = session is { IsAttached: true } && Known == session.Member;
        if (world.Left.Requests > 0 && isConnected && !Holds && session!.TakesRequest)
        {
            Add("the client requests the lock", () => session.Request(), () => world.Left.Requests--);
        }

        if (world.Left.Releases > 0 && Holds)
        {
            Add("the client releases the lock", Release, () => world.Left.Releases--);
        }

        if (world.Left.Returns > 0 && _welcomedBy.Count > 0 && world.Server is { TakesReturn: true } server)
        {
            Add("the client returns", server.Welcome, () => world.Left.Returns--);
        }

        if (Unread != MemberId.None)
        {
            steps.Add(new("the client reads the answer to its replay", Resume, IsOwed: false));
        }

        if (world.Left.ClientEnds > 0)
        {
            Add("the client exits", Exit, () => world.Left.ClientEnds--);
        }

        if (world.Left.ClientEnds > 0 && !isConnected && _welcomedBy.Count > 0)
        {
            Add("the client gives its session up", GiveUp, () => world.Left.ClientEnds--);
        }

        foreach (MemberId member in world.Server is null ? [] : _unreported)
        {
            steps.Add(new("the client reports on", () => Report(member), IsOwed: false, member));
        }

        void Add(string name, Action act, Action count) => steps.Add(new(name, count + act, IsOwed: false));
    }

    private void Release()
    {
        Holds = false;
        if (world.Server?.Session is { IsAttached: true } session)
        {
            session.ReleaseLock();
        }
    }

    private void Resume()
    {
        (Known, Unread) = (Unread, MemberId.None);
        _unreported.AddRange(_welcomedBy.Where(member => member != Known));
        _welcomedBy.RemoveAll(member => member != Known);
    }

    private void GiveUp()
    {
        (Holds, Known, Unread) = (false, MemberId.None, MemberId.None);
        _unreported.AddRange(_welcomedBy);
        _welcomedBy.Clear();
    }

    private void Exit()
    {
        GiveUp();
        _unreported.Clear();
        IsAlive = false;
    }

    private void Report(MemberId member)
    {
        HolderReport report = new(Process, member)
        {
            Sessions = new HashSet<ulong> { NameAt(member).Number },
            IsLast = !_welcomedBy.Exists(open => open <= member),
            IsOnOwnMember = member == world.Server!.Member,
        };
        if (world.Server.Answer(report))
        {
            _unreported.Remove(member);
        }
    }
}
