namespace Cluster.Locks.Hosting;

/// <summary>
/// The sessions that former members have left in the <see cref="GrantRecord"/>. Their clients may be paused, so the lock space
/// must go on without hearing from them (L6). A session is <em>unplaced</em> until the present member has restored its locks, and
/// its <em>protector</em> is the member that the record names for it.
/// <para>
/// Invariant: the process of a recorded session is registered for its protector (S3). So the order is: restore the locks,
/// register the process for the present member, record that member as the protector, and only then release the process from the
/// former.
/// </para>
/// </summary>
internal sealed class FormerSessions(Registrations registrations, SuccessionMutations mutations)
{
    // Oldest first. The next batch waits for these, because finding it visits every session.
    private readonly Queue<RecordedRegistration> _releasing = [];
    private bool _mayRelease = true;

    /// <summary>Null while the lock space has no such record.</summary>
    public GrantRecord? Record { get; set; }

    /// <summary>Whether something of a former member is yet to be restored or released.</summary>
    public bool HasWork => Record is { } record && record.Formers.Count + record.Unplaced.Count > 0;

    /// <summary>Whether the record has nothing that a successor could use.</summary>
    public bool IsUnused => Record is { } record && !HasWork && (record.IsEmpty || !record.IsWhole);

    public bool CanRestore(SuccessionFacts facts) =>
        Record?.Unplaced.Any(each => !facts.HasEndedWithNode(each.Protector)) == true;

    /// <summary>Registers the process of a session whose locks the present member has restored.</summary>
    public HolderTicket Protect(RecordedSession session, Registration name)
    {
        HolderTicket ticket = registrations.Take(name, Record);
        ticket.Protects = session;
        if (Mutants.IsOn(mutations, SuccessionMutations.ProtectBeforeRegistered))
        {
            Record!.Protect(session, name.Member);
        }

        return ticket;
    }

    public void Answered(HolderTicket ticket)
    {
        if (ticket is { IsRegistered: true, Protects: { } session })
        {
            Record?.Protect(session, ticket.Name.Member);
            _mayRelease = true;
        }
    }

    /// <summary>Ends the unplaced sessions whose locks are not used any more.</summary>
    public void End(Func<RecordedSession, bool> isUnused)
    {
        foreach (RecordedSession unused in Record?.Unplaced.Where(isUnused).ToArray() ?? [])
        {
            Record!.End(unused);
            _mayRelease = true;
        }
    }

    /// <summary>A session may have ended through the record itself.</summary>
    public void LookAgain() => _mayRelease = true;

    public void Advance()
    {
        while (_releasing.TryPeek(out RecordedRegistration oldest) && !registrations.Has(NameOf(oldest)))
        {
            Record!.Released(_releasing.Dequeue());
        }

        if (!_mayRelease || _releasing.Count > 0)
        {
            return;
        }

        _mayRelease = false;
        foreach (RecordedRegistration former in HasWork ? Record!.Releasable() : [])
        {
            _releasing.Enqueue(former);
            registrations.Return(registrations.Inherit(NameOf(former)));
        }
    }

    private static Registration NameOf(RecordedRegistration former) => new(former.Member, former.Process);
}
