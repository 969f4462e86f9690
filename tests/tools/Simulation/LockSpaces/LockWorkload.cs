using Cluster.Locks;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.LockSpaces;

/// <summary>
/// The users of one member. They lock, convert, cancel, unlock, leave orphans and adopt them, on a few resources that all members
/// share. Once the cluster has recovered, they wait for what they have requested, and then lock each resource once in EX.
/// </summary>
internal sealed class LockWorkload(World world, LockMember member, UserLocks users, LockSpaceChecker space, RandomStream random)
{
    public static readonly ResourceName[] Resources = [.. "abcd".Select(letter => ResourceName.Create($"{letter}"))];

    private const int MaxLocks = 3;
    private static readonly LockMode[] s_modes = [.. Enum.GetValues<LockMode>(), LockMode.PR, LockMode.EX, LockMode.EX];

    private readonly List<SimulatedLock> _locks = [];
    private ulong _requests;
    private int _finalRequests;

    public bool HoldsAny => _locks.Exists(each => each.Entry.IsHeld);

    public bool IsDone => _finalRequests == Resources.Length && _locks.Count == 0;

    public int UnrecordedGrants { get; private set; }

    public int Adoptions { get; private set; }

    public void Act()
    {
        _locks.RemoveAll(static each => each.Entry is { IsAsking: false, IsHeld: false });
        int turn = random.Below(4 * MaxLocks);
        if (space.IsFinishing)
        {
            Finish();
        }
        else if (turn < _locks.Count)
        {
            Use(_locks[turn]);
        }
        else if (turn < MaxLocks && StrainingRequests.Draw(world, member.Process.Machine, random) is var (resource, mode))
        {
            Request(resource, mode, LockFlags.None);
        }
        else if (turn < MaxLocks)
        {
            bool persists = users.KeepsOrphans && random.Chance(0.3);
            Request(random.Pick(Resources), random.Pick(s_modes), persists ? LockFlags.Persistent : DrawFlags());
        }
    }

    public override string ToString() => string.Join(", ", _locks.Select(each => each.Entry)
        .Select(entry => $"{entry} on {entry.Resource}{(entry.IsAsking ? $" wants {entry.Asked}" : "")}"));

    private void Finish()
    {
        if (_locks.Find(each => !each.Entry.IsAsking) is { } held)
        {
            Release(held);
        }
        else if (_locks.Count == 0 && !IsDone)
        {
            Request(Resources[_finalRequests++], LockMode.EX, LockFlags.None);
        }
    }

    private void Use(SimulatedLock used)
    {
        UserLock entry = used.Entry;

        // A lock is held for a third of a second, and a failover takes several: hardly any would be left to re-master.
        bool isFailingOver = space.Members.Any(each => each.Core.State == LockSpaceState.Ended && space.Includes(each));
        if (isFailingOver && entry.IsHeld && random.Chance(0.95))
        {
            return;
        }

        if (random.Chance(entry.IsAsking ? 0.03 : 0.6))
        {
            Release(used);
        }
        else if (entry.IsAsking)
        {
            if (entry is { IsHeld: true, CancelTried: false } && random.Chance(0.1))
            {
                entry.CancelTried = true;
                member.Step(_ => users.Cancel(used));
            }
        }
        else if (used.IsOrphan)
        {
            SimulatedLock adopter = _locks[_locks.IndexOf(used)] = new SimulatedLock(member, space, entry);
            space.Ledger.Converting(entry.Id, entry.Mode, LockFlags.None, writing: default);
            member.Step(_ => users.Request(adopter, used.Resource, entry.Mode, LockFlags.Orphan, terms: default, parent: null));
            Adoptions++;
        }
        else if (used.IsPersistent)
        {
            used.IsOrphan = true;
            member.Step(_ => users.Orphans.Abandon(used, entry.Number));
        }
        else
        {
            (LockMode mode, LockFlags flags) = (random.Pick(s_modes), DrawFlags());
            space.Ledger.Converting(entry.Id, mode, flags, writing: default);
            member.Step(_ => users.Convert(used, mode, flags, terms: default, value: default));
        }
    }

    private void Request(ResourceName resource, LockMode mode, LockFlags flags)
    {
        // The ledger's ids are not the core's, which has none for an unrecorded grant.
        LockId id = new(member.Core.Self, ++_requests);
        space.Ledger.Requested(id, resource.Text, mode, flags, parent: null);
        SimulatedLock asked = new(member, space, space.Ledger.Find(id)!);
        _locks.Add(asked);
        if (users.Unrecorded.CanGrant(resource, mode, flags, terms: default) && member.HoldsLease)
        {
            users.Unrecorded.Grant(asked, resource, mode, owner: null);
            asked.OnGranted(asked.Held!.Value);
            UnrecordedGrants++;
            if (random.Chance(0.5))
            {
                Release(asked); // before the next step records it
            }
        }
        else
        {
            member.Step(_ => users.Request(asked, resource, mode, flags, terms: default, parent: null));
        }
    }

    private void Release(SimulatedLock held)
    {
        _locks.Remove(held);
        space.Ledger.Unlocked(held.Entry.Id);
        if (held.IsOrphan)
        {
            member.Step(_ => users.Orphans.Purge(users.Orphans.All.Single(orphan => orphan.FormerProcess == held.Entry.Number)));
        }
        else if (!users.Unrecorded.TryRelease(held))
        {
            member.Step(_ => users.Release(held));
        }
    }

    private LockFlags DrawFlags() => random.Chance(0.1) ? LockFlags.NoQueue : LockFlags.None;
}
