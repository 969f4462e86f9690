namespace Cluster.Locks.Hosting;

/// <summary>
/// lockd's side of the daemon's list of holders, for one lock space. Several sessions share the registration of their process,
/// and a call to the daemon may fail although it was carried out. So each user of a registration has a <em>ticket</em>: the first
/// one registers it, and after the last one it is released, again and again until the daemon confirms that. Guards and the
/// registrations of former members are released in the same way.
/// <para>
/// Invariants: the daemon has the registration of every ticket that <see cref="HolderTicket.IsRegistered"/>, and a session
/// requests locks only with such a ticket. An <em>idle mark</em> is set only while no ticket's session holds or requests a lock.
/// </para>
/// </summary>
internal sealed class Registrations(Queue<SuccessionEffect> effects, SuccessionMutations mutations)
{
    private readonly Dictionary<Registration, Entry> _entries = [];
    private readonly List<Entry> _unreleased = [];
    private readonly List<(HolderTicket InDoubt, HolderTicket Next, SessionName Known)> _superseded = [];

    /// <summary>The tickets that have got their answers, for the owner to take.</summary>
    public Queue<HolderTicket> Answers { get; } = [];

    public bool IsEmpty => _entries.Count == 0;

    /// <summary>Whether <see cref="RepeatReleases"/> has work.</summary>
    public bool HasFailedReleases => _unreleased.Count > 0;

    /// <summary>False once the daemon has confirmed its release.</summary>
    public bool Has(Registration name) => _entries.ContainsKey(name);

    /// <summary>Whether a registration or a release is under way.</summary>
    public bool IsCalling(Registration name) => Find(name)?.Call is not null;

    /// <summary>Why its last release has failed; null if it is in use or released.</summary>
    public string? ReleaseProblemOf(Registration name) => Find(name)?.ReleaseProblem;

    /// <summary>Registers a process, unless it is registered.</summary>
    /// <param name="name">The registration.</param>
    /// <param name="record">Has all locks of the session, and so lists the registration for the next lockd to release.</param>
    public HolderTicket Take(Registration name, GrantRecord? record = null)
    {
        Entry entry = Count(name);
        if (record is not null && entry.Slot == 0)
        {
            (entry.Record, entry.Slot) = (record, record.AddRegistration(name.Member, name.Process));
        }

        HolderTicket ticket = new(name);
        entry.Waiting.Add(ticket);
        if (entry.IsRegistered)
        {
            Answer(entry, problem: null);
        }

        CallIfDue(entry);
        return ticket;
    }

    /// <summary>A ticket for what a former lockd may have registered. The daemon is asked nothing until it is returned.</summary>
    public HolderTicket Inherit(Registration name)
    {
        Count(name);
        return new HolderTicket(name) { IsAnswered = true };
    }

    /// <summary>The ticket's session holds nothing and requests nothing.</summary>
    public void Return(HolderTicket ticket)
    {
        if (Find(ticket.Name) is not { } entry)
        {
            return;
        }

        Invariant.Check(ticket.IsAnswered, "a ticket is returned only after its answer");
        ReturnSuperseded(each => each.Next == ticket);
        entry.Tickets--;
        SetIdle(entry, ticket, isIdle: false);
        EndEviction(entry, ticket);
        CallIfDue(entry);
    }

    /// <summary>
    /// A session in doubt is replayed, and goes on with another ticket. Its client may never read the answer, and would then name
    /// a purged member to the next lockd. So the former ticket lasts until the client reports on that name, or holds nothing.
    /// </summary>
    /// <param name="inDoubt">The ticket from <see cref="Succession.Protect"/>.</param>
    /// <param name="next">The ticket of the replay.</param>
    /// <param name="known">The name that the client has given for its session.</param>
    public void Supersede(HolderTicket inDoubt, HolderTicket next, SessionName known)
    {
        _superseded.Add((inDoubt, next, known));
        EndEviction(_entries[inDoubt.Name], inDoubt);
        if (Mutants.IsOn(mutations, SuccessionMutations.ReplayAnswerTrusted))
        {
            ReturnSuperseded(each => each.Next == next);
        }
    }

    /// <summary>A client reports on a session's former name only when it knows the new one, or has given up.</summary>
    public void Reported(HolderReport report) =>
        ReturnSuperseded(each => each.Next.Name.Process.IsSame(report.Sender) && report.Names(each.Known, key: 0));

    /// <summary>The ticket's session has ended but still holds locks, so the daemon starts the holder timeout.</summary>
    public void Evict(HolderTicket ticket)
    {
        if (Find(ticket.Name) is { } entry && !ticket.IsEvicted)
        {
            ticket.IsEvicted = true;
            entry.Evicted++;
            effects.Enqueue(new SuccessionEffect.Call(HolderCall.Evict, entry.Name));
        }
    }

    /// <summary>The ticket's session holds nothing and requests nothing. To be repeated while that lasts.</summary>
    /// <returns>False: the daemon could not tell that after the member's end, so the ticket must be returned.</returns>
    public bool TryKeepIdle(HolderTicket ticket, Func<IIdleMark?> newMark)
    {
        if (ticket is not { IsRegistered: true, Name.Process: { HeirStartTicks: 0, Origin.Value: 0 } }
            || Find(ticket.Name) is not { } entry
            || (entry.Mark ??= newMark()) is null)
        {
            return false;
        }

        ReturnSuperseded(each => each.Next == ticket);
        SetIdle(entry, ticket, isIdle: true);
        if (entry.Idle == entry.Tickets && entry.Marking is null)
        {
            effects.Enqueue(entry.Marking = new SuccessionEffect.Call(HolderCall.NameMark, entry.Name) { Mark = entry.Mark });
        }

        return !entry.IsMarkRefused;
    }

    /// <summary>Before an idle session requests a lock: from now on the daemon would wait for its process (S3).</summary>
    public void Wake(HolderTicket ticket)
    {
        if (Mutants.IsOn(mutations, SuccessionMutations.LockWhileMarked))
        {
            return;
        }

        SetIdle(_entries[ticket.Name], ticket, isIdle: false);
    }

    public void RepeatReleases()
    {
        if (Mutants.IsOn(mutations, SuccessionMutations.ReleaseOnlyOnce))
        {
            _unreleased.Clear();
        }

        _unreleased.FindAll(entry => Find(entry.Name) == entry).ForEach(CallIfDue);
        _unreleased.Clear();
    }

    public void Answered(SuccessionEffect.Call call, string? problem)
    {
        Entry? entry = Find(call.Name);
        if (ReferenceEquals(call, entry?.Marking))
        {
            entry.IsMarkRefused = problem is not null;
        }

        if (!ReferenceEquals(call, entry?.Call))
        {
            return;
        }

        entry.Call = null;
        if (call.Kind == HolderCall.Register)
        {
            entry.IsRegistered = problem is null;
            Answer(entry, problem);
        }
        else if (entry.Tickets > 0)
        {
            CallIfDue(entry);
        }
        else if (problem is not null)
        {
            entry.ReleaseProblem = problem;
            _unreleased.Add(entry);
        }
        else
        {
            entry.Record?.Erase(entry.Slot);
            DropMark(entry);
            _entries.Remove(entry.Name);
        }
    }

    // The mark is also set without any ticket, in case the release never arrives.
    private static void SetIdle(Entry entry, HolderTicket ticket, bool isIdle)
    {
        entry.Idle += (isIdle ? 1 : 0) - (ticket.IsIdle ? 1 : 0);
        ticket.IsIdle = isIdle;
        entry.Mark?.Set(entry.Idle == entry.Tickets);
    }

    private static void DropMark(Entry entry)
    {
        entry.Mark?.Remove();
        (entry.Mark, entry.Marking, entry.IsMarkRefused) = (null, null, false);
    }

    // The process has reacted. The timeout ends if its other sessions are in order too.
    private void EndEviction(Entry entry, HolderTicket ticket)
    {
        if (ticket.IsEvicted && --entry.Evicted == 0 && entry.Tickets > 0)
        {
            effects.Enqueue(new SuccessionEffect.Call(HolderCall.EndEviction, entry.Name));
        }

        ticket.IsEvicted = false;
    }

    private void ReturnSuperseded(Predicate<(HolderTicket InDoubt, HolderTicket Next, SessionName Known)> isOver)
    {
        while (_superseded.FindIndex(isOver) is >= 0 and int place)
        {
            HolderTicket inDoubt = _superseded[place].InDoubt;
            _superseded.RemoveAt(place);
            Return(inDoubt);
        }
    }

    private Entry? Find(Registration name) => _entries.GetValueOrDefault(name);

    private Entry Count(Registration name)
    {
        Entry entry = Find(name) ?? (_entries[name] = new Entry(name));
        entry.Tickets++;
        entry.ReleaseProblem = null;
        entry.Mark?.Set(isIdle: false);
        return entry;
    }

    // One at a time: a release without an answer is sent again on a new connection, where it would undo a later registration.
    private void CallIfDue(Entry entry)
    {
        if (entry.Call is not null)
        {
            return;
        }

        if (entry.Waiting.Count > 0)
        {
            DropMark(entry); // The daemon forgets it with a release.
            effects.Enqueue(entry.Call = new SuccessionEffect.Call(HolderCall.Register, entry.Name));
        }
        else if (entry.Tickets == 0)
        {
            // Also after a failed registration: the daemon may have carried it out without answering in time.
            entry.IsRegistered = false;
            entry.Call = new SuccessionEffect.Call(HolderCall.Release, entry.Name) { IsRepeat = entry.ReleaseProblem != null };
            effects.Enqueue(entry.Call);
        }
    }

    private void Answer(Entry entry, string? problem)
    {
        foreach (HolderTicket ticket in entry.Waiting)
        {
            (ticket.IsAnswered, ticket.Problem) = (true, problem);
            Answers.Enqueue(ticket);
        }

        entry.Waiting.Clear();
    }

    private sealed class Entry(Registration name)
    {
        public Registration Name => name;

        public int Tickets { get; set; }

        /// <summary>How many of the tickets are idle.</summary>
        public int Idle { get; set; }

        /// <summary>How many of the tickets are evicted.</summary>
        public int Evicted { get; set; }

        /// <summary>The tickets without an answer.</summary>
        public List<HolderTicket> Waiting { get; } = [];

        public bool IsRegistered { get; set; }

        /// <summary>The registration or release that is under way.</summary>
        public SuccessionEffect.Call? Call { get; set; }

        public string? ReleaseProblem { get; set; }

        public GrantRecord? Record { get; set; }

        /// <summary>Where <see cref="Record"/> lists it; 0: nowhere.</summary>
        public int Slot { get; set; }

        public IIdleMark? Mark { get; set; }

        /// <summary>The call that names the mark to the daemon; null before.</summary>
        public SuccessionEffect.Call? Marking { get; set; }

        public bool IsMarkRefused { get; set; }
    }
}
