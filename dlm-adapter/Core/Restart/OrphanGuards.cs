using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>The guards that a <see cref="MemberRecord"/> must name: each one that the daemon may have.</summary>
internal sealed class OrphanGuards(Registrations registrations)
{
    // Oldest first.
    private readonly List<Guard> _all = [];
    private Guard? _own;

    public OrphanGuard[] Names => [.. _all.Select(guard => guard.Name)];

    public bool IsEmpty => _all.Count == 0;

    public bool IsOwnRegistered => _own?.Ticket is { IsRegistered: true };

    /// <summary>The own guard's first registration is yet to be asked for.</summary>
    public bool IsOwnUntried => _own is { Ticket: null };

    /// <summary>Whether a registration or a release is under way.</summary>
    public bool IsCalling => _all.Exists(guard => registrations.IsCalling(guard.Registration));

    public void Inherit(OrphanGuard former)
    {
        Guard guard = new(former);
        guard.Ticket = registrations.Inherit(guard.Registration);
        _all.Add(guard);
    }

    /// <summary>Lists the present member's guard, unless it is listed.</summary>
    public void AddOwn(OrphanGuard name)
    {
        if (_own is null)
        {
            _all.Add(_own = new Guard(name));
        }
    }

    /// <summary>The member has ended, so its guard is one of the former ones.</summary>
    public void EndOwn() => _own = null;

    /// <summary>The file has this record now.</summary>
    public void NoteWritten(MemberRecord record) => _own?.IsRecorded = record.Guards.Contains(_own.Name);

    /// <summary>The file is gone. A guard that no successor finds stalls the lock space, but loses no orphan (S3).</summary>
    public void NoteUnwritable() => _own?.IsRecorded = true;

    /// <summary>Registers the own guard once the file names it. False if that has failed; the next call tries again.</summary>
    public bool TryRegisterOwn(SuccessionMutations mutations)
    {
        Guard own = _own!;
        HolderTicket? failed = own.Ticket is { Problem: not null } ? own.Ticket : null;
        if (failed is not null && !own.IsFailureReported)
        {
            own.IsFailureReported = true;
            return false;
        }

        bool mayRegister = own.IsRecorded || failed is not null;
        if (Mutants.IsOn(mutations, SuccessionMutations.GuardBeforeRecord))
        {
            mayRegister = true;
        }

        if (mayRegister && own.Ticket == failed)
        {
            (own.Ticket, own.IsFailureReported) = (registrations.Take(own.Registration), false);
        }

        // Only now, so that it causes no release: a call that has timed out may have registered the guard.
        if (failed is not null)
        {
            registrations.Return(failed);
        }

        return true;
    }

    /// <summary>Releases those that are not kept. True if one has left the list, because the daemon has confirmed that.</summary>
    public bool Release(bool keepsOwn, bool keepsFormers)
    {
        List<Guard> unneeded = _all.FindAll(guard => guard == _own ? !keepsOwn : !keepsFormers);
        unneeded.FindAll(guard => guard.Ticket is { IsAnswered: true }).ForEach(Return);
        List<Guard> released = unneeded.FindAll(guard => !registrations.Has(guard.Registration));
        _own = _own is not null && released.Contains(_own) ? null : _own;
        return _all.RemoveAll(released.Contains) > 0;
    }

    private void Return(Guard guard)
    {
        registrations.Return(guard.Ticket!);
        guard.Ticket = null;
    }

    private sealed class Guard(OrphanGuard name)
    {
        public OrphanGuard Name => name;

        public Registration Registration => new(new MemberId(name.Member), new(name.Process, name.StartTicks), IsGuard: true);

        /// <summary>Null before its registration, and from its release on.</summary>
        public HolderTicket? Ticket { get; set; }

        public bool IsRecorded { get; set; }

        public bool IsFailureReported { get; set; }
    }
}
