using Cluster.Consensus;
using Cluster.Locks.Contract;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>
/// Orphans: a persistent lock outlives its user. It stays a lock of this member's, so it excludes others as before, whatever becomes
/// of its master, until another user of this member adopts it. It ends with the member's stay, unless the next restores it.
/// </content>
internal sealed partial class LockSpaceHost
{
    private const LockFlags OfOrphans = LockFlags.Persistent | LockFlags.Orphan;
    private readonly Dictionary<ResourceName, List<HostedOrphan>> _orphans = [];

    /// <summary>
    /// The user of this lock is gone for good. A persistent lock that was granted becomes an orphan, in the mode held; anything else is
    /// released. What the user may have written in its value block, nobody can know.
    /// </summary>
    /// <param name="left">The lock.</param>
    /// <param name="formerProcess">Whose it was.</param>
    /// <returns>True when it became an orphan.</returns>
    public bool Abandon(HostedLock left, int formerProcess)
    {
        lock (_gate)
        {
            if (_ended || !left.IsPersistent || left.State is not (HostedLockState.Held or HostedLockState.Converting))
            {
                Release(left, LockFlags.IvValBlk);
                return false;
            }

            ReleaseSubLocks(left, LockFlags.IvValBlk);
            HostedOrphan orphan = new(formerProcess);
            TakeOver(left, orphan);
            AddOrphan(orphan);
            Cancel(orphan);
            return true;
        }
    }

    /// <summary>All orphans, by resource.</summary>
    public IReadOnlyList<OrphanView> GetOrphans()
    {
        OrphanView[] found;
        lock (_gate)
        {
            found = [.. _orphans.Values.SelectMany(beside => beside)
                .Select(orphan => new OrphanView(orphan.Resource, orphan.Held!.Value.Mode, orphan.FormerProcess))];
        }

        return [.. found.OrderBy(orphan => orphan.Resource.ToString(), StringComparer.Ordinal)];
    }

    // An operator's order: others may have what they hold. What their users may have written in value blocks, nobody can know.
    private int PurgeOrphans(string? resource, int? formerProcess)
    {
        lock (_gate)
        {
            HostedOrphan[] unwanted = [.. FindOrphans(resource, formerProcess)];
            foreach (HostedOrphan orphan in unwanted)
            {
                RemoveOrphan(orphan);
                LogPurged(Name, Id.Value, orphan.Resource.Text, orphan.Held!.Value.Mode, orphan.FormerProcess);
                Release(orphan, LockFlags.IvValBlk);
            }

            return unwanted.Length;
        }
    }

    private void AddOrphan(HostedOrphan orphan)
    {
        if (!_orphans.TryGetValue(orphan.Resource, out List<HostedOrphan>? beside))
        {
            _orphans.Add(orphan.Resource, beside = []);
        }

        beside.Add(orphan);
        OrphansChanged?.Invoke();
    }

    private void RemoveOrphan(HostedOrphan orphan)
    {
        List<HostedOrphan> beside = _orphans[orphan.Resource];
        beside.Remove(orphan);
        if (beside.Count == 0)
        {
            _orphans.Remove(orphan.Resource);
        }

        OrphansChanged?.Invoke();
    }

    private int CountOrphans(string? resource, int? formerProcess)
    {
        lock (_gate)
        {
            return FindOrphans(resource, formerProcess).Count();
        }
    }

    private IEnumerable<HostedOrphan> FindOrphans(string? resource, int? formerProcess) => _orphans.Values.SelectMany(beside => beside).Where(orphan =>
        (resource is null || orphan.Resource.Text == resource) && (formerProcess is null || orphan.FormerProcess == formerProcess));

    // The lock goes on, with another user.
    private void TakeOver(HostedLock from, HostedLock to)
    {
        to.Id = from.Id;
        to.Resource = from.Resource;
        to.State = from.State;
        to.AskedAt = from.AskedAt;
        to.Held = from.Held;
        to.IsPersistent = true;
        from.State = HostedLockState.Gone;
        _locks[to.Id] = to;
    }

    // The new user's token is greater than the old one's: so what the old one's process has still on its way can be refused.
    private void Adopt(HostedLock adopter, ResourceName resource, LockMode mode, LockFlags flags, MonotonicTime now)
    {
        if (!LockFlagRules.FitRequest(mode, flags))
        {
            Refuse(adopter, LockFailure.Invalid, $"the flags {flags} are not valid in a request for {mode}");
            return;
        }

        int from = adopter.AdoptsFrom;
        List<HostedOrphan> beside =
            _orphans.GetValueOrDefault(resource)?.FindAll(orphan => from == 0 || orphan.FormerProcess == from) ?? [];
        HostedOrphan? found = beside.Find(orphan => orphan.State == HostedLockState.Held && orphan.Held!.Value.Mode == mode);
        if (found is null)
        {
            (LockFailure failure, string why) = beside.Count == 0
                ? (LockFailure.NotFound, $"this lockd keeps no orphan of it{(from == 0 ? "" : $" from process {from}")}")
                : (LockFailure.NotAvailable, $"its orphans are held in {string.Join(", ", beside.Select(Describe))}");
            Refuse(adopter, failure, why);
            return;
        }

        RemoveOrphan(found);
        LockFlags change = flags & LockFlags.ValBlk;
        if (LockCompatibility.IsExclusive(mode) && (change != 0 || !found.Held!.Value.Value.IsNone))
        {
            change |= LockFlags.IvValBlk; // from these modes a conversion would write, and nobody has anything to write
        }

        TakeOver(found, adopter);
        ConvertInCore(adopter, mode, change, terms: default, value: default, now);
    }

    private static string Describe(HostedOrphan orphan) => orphan.State == HostedLockState.Held
        ? $"{orphan.Held!.Value.Mode}"
        : $"{orphan.Held!.Value.Mode} (with a conversion that is being cancelled: try again)";

    private void Refuse(HostedLock asked, LockFailure failure, string why)
    {
        asked.State = HostedLockState.Gone;
        _counters.Refused++;
        asked.OnFailed(failure, why, held: null);
    }

    [LoggerMessage(
        EventId = 4121,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, member {Member}: an operator has purged the orphan on {Resource} in {Mode}, left by process {Process}")]
    private partial void LogPurged(string space, ulong member, string resource, LockMode mode, int process);
}
