using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// A member's orphans: persistent locks that have outlived their users. An orphan stays a lock of this member, so it excludes
/// others through any change of master, until another user of this member adopts it. It ends with the member, unless the next
/// member on the node restores it.
/// </summary>
internal sealed class OrphanTable(UserLocks users, OrphanRules rules)
{
    private readonly SortedDictionary<ResourceName, List<HostedOrphan>> _orphans = [];
    private readonly List<(IEnumerable<HostedLock> Locks, int Process)> _expected = [];

    /// <summary>Called when an orphan comes or goes, but not at the member's end.</summary>
    public Action? Changed { get; set; }

    /// <summary>By resource, and then the oldest first.</summary>
    public IEnumerable<HostedOrphan> All => _orphans.Values.SelectMany(beside => beside);

    /// <summary>The orphans that the member had when it ended; none before that.</summary>
    public OrphanGrant[] AtEnd { get; private set; } = [];

    /// <summary>What the next member is to restore, including the orphans that are still expected.</summary>
    public OrphanGrant[] ToGrants() =>
    [
        .. All.Select(orphan => orphan.Grant),
        .. _expected.SelectMany(user => user.Locks.Where(left => rules.OutlivesUser(left.IsHeld, left.IsPersistent))
            .Select(left => new OrphanGrant(left.Resource, left.Held!.Value.Mode, left.Held!.Value.Token, user.Process))),
    ];

    /// <summary>These locks are abandoned in several steps. A handover or the member's end in between must find all.</summary>
    public void Expect(IEnumerable<HostedLock> left, int formerProcess) => _expected.Add((left, formerProcess));

    public void StopExpecting(IEnumerable<HostedLock> left) => _expected.RemoveAll(user => ReferenceEquals(user.Locks, left));

    public bool OutlivesUser(HostedLock held) => !users.IsEnded && rules.OutlivesUser(held.IsHeld, held.IsPersistent);

    /// <summary>
    /// The lock's user is gone. It becomes an orphan in the mode held, or is released. Its sub-locks are always released. What
    /// the user has written in a value block is unknown.
    /// </summary>
    public void Abandon(HostedLock left, int formerProcess, Action<int>? charge = null)
    {
        users.ReleaseSubLocks(left, LockFlags.IvValBlk);
        if (!OutlivesUser(left))
        {
            users.Release(left, LockFlags.IvValBlk);
            return;
        }

        HostedOrphan orphan = new(formerProcess) { Charge = charge };
        users.TakeOver(left, orphan);
        Add(orphan);
        if (Mutants.IsOn(users.Mutations, UserLockMutations.OrphanKeepsConverting))
        {
            return;
        }

        users.Cancel(orphan);
    }

    /// <summary>The adopter gets a greater token, so that late writes of the former user can be refused (S6).</summary>
    public void Adopt(HostedLock adopter, ResourceName resource, LockMode mode, LockFlags flags)
    {
        if (!LockFlagRules.FitRequest(mode, flags))
        {
            users.Refuse(adopter, LockFailure.Invalid, $"the flags {flags} are not valid in a request for {mode}");
            return;
        }

        int from = adopter.AdoptsFrom;
        List<HostedOrphan> beside =
            _orphans.GetValueOrDefault(resource)?.FindAll(orphan => from == 0 || orphan.FormerProcess == from) ?? [];
        if (rules.Choose(beside, SettledMode, mode, out LockStatus refusal) is not { } found)
        {
            (LockFailure failure, string why) = refusal == LockStatus.NotFound
                ? (LockFailure.NotFound, $"this lockd keeps no orphan of it{(from == 0 ? "" : $" from process {from}")}")
                : (LockFailure.NotAvailable, $"its orphans are held in {string.Join(", ", beside.Select(Describe))}");
            users.Refuse(adopter, failure, why);
            return;
        }

        Remove(found);
        LockFlags change = flags & LockFlags.ValBlk;
        if (LockCompatibility.IsExclusive(mode) && (change != 0 || !found.Held!.Value.Value.IsNone))
        {
            change |= LockFlags.IvValBlk; // a conversion from these modes would write, and the adopter has nothing to write
        }

        users.TakeOver(found, adopter);
        users.Convert(adopter, mode, change, terms: default, value: default);
    }

    /// <summary>Releases an orphan, and invalidates a value block that its user may have written.</summary>
    public void Purge(HostedOrphan orphan)
    {
        if (orphan.Exists)
        {
            Remove(orphan);
            users.Release(orphan, LockFlags.IvValBlk);
        }
    }

    /// <summary>Only while the core takes replays. If the orphan turns out to be outdated, it is purged.</summary>
    public void Restore(OrphanGrant grant, MemberId former)
    {
        HostedOrphan orphan = new(grant.FormerProcess);
        users.Counters.Requests++;
        users.Request(orphan, grant.Resource, grant.Mode, LockFlags.Persistent, terms: default, parent: null);
        users.Restore(orphan, new LockGrant(grant.Mode, grant.Token, Demoted: false), valueSequence: 0, former);
        Add(orphan);
    }

    public void End()
    {
        AtEnd = ToGrants();
        foreach (HostedOrphan orphan in All)
        {
            orphan.Charge?.Invoke(-1);
        }

        _orphans.Clear();
    }

    private static LockMode? SettledMode(HostedOrphan orphan) => orphan.State == HostedLockState.Held ? orphan.Grant.Mode : null;

    private static string Describe(HostedOrphan orphan) => orphan.State == HostedLockState.Held
        ? $"{orphan.Held!.Value.Mode}"
        : $"{orphan.Held!.Value.Mode} (with a conversion that is being cancelled: try again)";

    private void Add(HostedOrphan orphan)
    {
        if (!_orphans.TryGetValue(orphan.Resource, out List<HostedOrphan>? beside))
        {
            _orphans.Add(orphan.Resource, beside = []);
        }

        beside.Add(orphan);
        orphan.Charge?.Invoke(1);
        Changed?.Invoke();
    }

    private void Remove(HostedOrphan orphan)
    {
        List<HostedOrphan> beside = _orphans[orphan.Resource];
        beside.Remove(orphan);
        orphan.Charge?.Invoke(-1);
        if (beside.Count == 0)
        {
            _orphans.Remove(orphan.Resource);
        }

        Changed?.Invoke();
    }
}
