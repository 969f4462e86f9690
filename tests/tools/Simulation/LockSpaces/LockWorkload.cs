using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.LockSpaces;

/// <summary>
/// The users of one member. They lock, convert, cancel and unlock a few resources that all members share. Once the cluster has
/// recovered, they wait for what they have requested, and then lock each resource once in EX.
/// </summary>
internal sealed class LockWorkload(LockSpaceCore core, LockSpaceChecker space, RandomStream random)
{
    public static readonly string[] Resources = ["a", "b", "c", "d"];

    private const int MaxLocks = 3;
    private static readonly LockMode[] s_modes = [.. Enum.GetValues<LockMode>(), LockMode.PR, LockMode.EX, LockMode.EX];

    private readonly List<UserLock> _locks = [];
    private int _finalRequests;

    public bool HoldsAny => _locks.Exists(user => user.IsHeld);

    public bool IsDone => _finalRequests == Resources.Length && _locks.Count == 0;

    public void Act(MonotonicTime now)
    {
        _locks.RemoveAll(static user => !user.IsAsking && !user.IsHeld);
        if (space.IsFinishing)
        {
            Finish(now);
        }
        else if (random.Below(3 * MaxLocks) is var turn && turn < _locks.Count)
        {
            Use(_locks[turn], now);
        }
        else if (turn < MaxLocks)
        {
            Request(random.Pick(Resources), random.Pick(s_modes), DrawFlags(), now);
        }
    }

    public override string ToString() =>
        string.Join(", ", _locks.Select(user => $"{user} on {user.Resource}{(user.IsAsking ? $" wants {user.Asked}" : "")}"));

    private static void Expect(LockCallResult result, UserLock user)
    {
        if (result != LockCallResult.Accepted)
        {
            throw new Violation($"a call for {user} was answered {result}");
        }
    }

    private void Finish(MonotonicTime now)
    {
        if (_locks.Find(user => !user.IsAsking) is { } held)
        {
            Unlock(held, now);
        }
        else if (_locks.Count == 0 && !IsDone)
        {
            Request(Resources[_finalRequests++], LockMode.EX, LockFlags.None, now);
        }
    }

    private void Use(UserLock user, MonotonicTime now)
    {
        if (user.IsAsking)
        {
            if (!user.CancelTried && random.Chance(0.05))
            {
                user.CancelTried = true;
                Expect(core.Cancel(user.Id, now), user);
            }
        }
        else if (random.Chance(0.7))
        {
            Unlock(user, now);
        }
        else
        {
            (LockMode mode, LockFlags flags) = (random.Pick(s_modes), DrawFlags());
            space.Ledger.Converting(user.Id, mode, flags, writing: default);
            Expect(core.Convert(user.Id, mode, flags, now), user);
        }
    }

    private void Request(string resource, LockMode mode, LockFlags flags, MonotonicTime now)
    {
        LockId id = core.Request(ResourceName.Create(resource), mode, flags, now);
        space.Ledger.Requested(id, resource, mode, flags, parent: null);
        _locks.Add(space.Ledger.Find(id)!);
    }

    private void Unlock(UserLock user, MonotonicTime now)
    {
        _locks.Remove(user);
        space.Ledger.Unlocked(user.Id);
        Expect(core.Unlock(user.Id, now), user);
    }

    private LockFlags DrawFlags() => random.Chance(0.1) ? LockFlags.NoQueue : LockFlags.None;
}
