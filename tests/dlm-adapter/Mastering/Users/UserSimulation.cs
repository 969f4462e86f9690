using Cluster.Locks.Hosting;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// Users lock, convert, exit and adopt while messages are late and members fail or restart. The checks rest on what the users
/// have asked for and heard, so an orphan counts as held whatever its member has done with it.
/// </summary>
internal sealed class UserSimulation(int seed, LockTableMutations orphanMutations, UserLockMutations mutations)
{
    private static readonly LockMode[] Modes = [LockMode.NL, LockMode.PR, LockMode.EX, LockMode.EX];
    private static readonly ResourceName[] Names = [.. "abcd".Select(letter => ResourceName.Create($"{letter}"))];

    private readonly Random _random = new(seed);
    private readonly UserGroup _group = new(orphanMutations, mutations, locksAtHand: seed % 3 == 0 ? int.MaxValue : 0);
    private readonly List<User> _users = [];
    private readonly Dictionary<string, FencingToken> _lastWriter = [];
    private int _lastProcess;

    /// <summary>The rare cases that the run has reached.</summary>
    public HashSet<string> Reached { get; } = [];

    public void Run()
    {
        Array.ForEach([0, 1, 2], slot => _group.Join(slot));
        _group.Start();
        UserGroup.Member member = _group.Members[0];
        for (int step = 0; step < 1000; step++)
        {
            // Runs of one member's calls keep grants unrecorded.
            member = _random.Next(4) == 0 || member.Users.IsEnded ? Pick(_group.Members) : member;
            List<User> own = _users.FindAll(each => each.Member == member);
            Act(member, own.Count == 0 ? null : Pick(own));
            CheckEntries(member);
        }

        while (_users.Count > 0)
        {
            Release(_users[0]);
        }

        _group.Settle();
        Check(_group.Members.All(each => each.Users is { Count: 0, Counters: { Held: 0, Waiting: 0 } }), "leak: at a member");
        Check(_group.Members.All(each => each.Core.Counters.MasteredLocks == 0), "leak: at a master");
    }

    private static void Check(bool holds, string promise)
    {
        if (!holds)
        {
            throw new Violation(promise);
        }
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    // Wherever a held lock's entry is, it is found, and counted once.
    private void CheckEntries(UserGroup.Member member)
    {
        UserLocks users = member.Users;
        List<User> own = _users.FindAll(each => each.Member == member);
        Check(users.IsEnded || users.Count == own.Count, $"entry: {users.Count} for {own.Count} locks");
        foreach (User user in own.Where(each => !each.IsOrphan && each.IdNumber != 0))
        {
            Check(users.Find(users.IdOf(user)) == user, $"entry: none for {user.Path}");
            Reached.Add(user.IsPacked ? "lent" : "not lent");
        }
    }

    private void Act(UserGroup.Member member, User? user)
    {
        Action action = (_random.Next(100), user) switch
        {
            (0, _) => () => Replace(member, restores: _random.Next(2) == 0),
            ( < 6, _) => Settle,
            ( < 24, _) => () => Request(member, parent: null),
            ( < 44, not null) => () => Release(user),
            ( < 60, { IsOrphan: true }) => () => Adopt(user),
            ( < 54, not null) => () => Abandon(user),
            ( < 66, { State: HostedLockState.Held }) => () => Convert(user),
            ( < 72, { IsHeld: true, Above: null }) => () => Request(member, user),
            _ => () => _group.DeliverFrom(Pick(_group.Members).Core.Self),
        };
        action();
    }

    private void Request(UserGroup.Member member, User? parent)
    {
        User user = new(this, member, Pick(Names)) { Above = parent, Persists = parent is null && _random.Next(2) == 0 };
        LockMode mode = user.Wanted = Pick(Modes);
        LockFlags flags = user.Persists ? LockFlags.Persistent : LockFlags.None;
        _users.Add(user);
        if (parent is null && member.Users.Unrecorded.CanGrant(user.Name, mode, flags, terms: default))
        {
            member.Users.Unrecorded.Grant(user, user.Name, mode, owner: null);
            user.OnGranted(user.Held!.Value);
        }
        else
        {
            _group.Step(member, users => users.Request(user, user.Name, mode, flags, terms: default, parent));
        }
    }

    private void Convert(User user)
    {
        user.Wanted = Pick(Modes);
        _group.Step(user.Member, users => users.Convert(user, user.Wanted, LockFlags.None, terms: default, value: default));
    }

    private void Release(User user)
    {
        _users.RemoveAll(each => each == user || each.Above == user);
        if (user.IsOrphan)
        {
            _group.Step(user.Member, users => users.Orphans.Purge(FindOrphan(user)));
        }
        else if (user.Member.Users.Unrecorded.TryRelease(user))
        {
            Reached.Add("released unrecorded");
        }
        else
        {
            _group.Step(user.Member, users => users.Release(user));
        }
    }

    private void Abandon(User user)
    {
        user.IsOrphan = user.Persists && user.Mode is not null;
        _users.RemoveAll(each => (each == user && !user.IsOrphan) || each.Above == user);
        _group.Step(user.Member, users => users.Orphans.Abandon(user, user.Process));
        Reached.Add(user.IsOrphan ? $"orphan {FindOrphan(user).State}" : "no orphan");
    }

    private void Adopt(User orphan)
    {
        HostedOrphan kept = FindOrphan(orphan);
        LockMode mode = Pick(Modes);
        int from = _random.Next(8) == 0 ? int.MaxValue : orphan.Process;
        LockFailure? expected = from != orphan.Process ? LockFailure.NotFound
            : kept.State != HostedLockState.Held || kept.Grant.Mode != mode ? LockFailure.NotAvailable
            : null;
        User adopter = new(this, orphan.Member, orphan.Name, from) { Persists = true, Mode = mode, Wanted = mode };
        if (expected is null)
        {
            _users[_users.IndexOf(orphan)] = adopter;
        }

        _group.Step(orphan.Member, users => users.Request(adopter, orphan.Name, mode, LockFlags.Orphan, default, parent: null));
        Check(adopter.Failure == expected, $"adoption: {kept.Grant} in {mode} failed with '{adopter.Failure}', not '{expected}'");
        Reached.Add($"adoption {expected?.ToString() ?? "accepted"}");
    }

    private static HostedOrphan FindOrphan(User user) => user.Member.Users.Orphans.All.SingleOrDefault(
        each => each.FormerProcess == user.Process && (each.Grant.Mode == user.Mode || each.Grant.Mode == user.Wanted))
        ?? throw new Violation($"orphan lost: {user.Mode} on {user.Name}");

    private void Settle()
    {
        _group.Settle();
        foreach (User orphan in _users.Where(user => user.IsOrphan))
        {
            HostedOrphan kept = FindOrphan(orphan);
            Check(kept.State == HostedLockState.Held, $"orphan waits: {kept.Grant} holds up the queue");
            orphan.Mode = orphan.Wanted = kept.Grant.Mode;
        }
    }

    private void Replace(UserGroup.Member former, bool restores)
    {
        if (restores)
        {
            Settle();
        }

        former.Users.End("it has failed");
        Check(_users.All(user => user.Member != former || user.IsOrphan || user.IsLost), "loss: a user was not notified");
        _users.RemoveAll(user => user.Member == former && !(restores && user.IsOrphan));
        _group.Members.Remove(former);
        UserGroup.Member next = _group.Join(former.Identity.Slot);
        _users.FindAll(user => user.Member == former).ForEach(orphan => orphan.Member = next);
        foreach (OrphanGrant grant in restores ? former.Users.Orphans.AtEnd : [])
        {
            _group.Step(next, users => users.Orphans.Restore(grant, former.Core.Self));
            Reached.Add("restored");
        }

        _group.Start(former.Identity);
    }

    private void CheckGrant(User user, LockGrant grant)
    {
        if (!_users.Contains(user))
        {
            return; // it is being released
        }

        foreach (User other in _users.Where(other => other != user && other.Path == user.Path && other.Mode is not null))
        {
            LockMode certain = LockCompatibility.WhileConverting(other.Mode!.Value, other.Wanted);
            Check(LockCompatibility.AreCompatible(certain, grant.Mode), $"S8: {grant.Mode} beside {certain} on {user.Path}");
        }

        if (grant.Mode == LockMode.EX)
        {
            Check(grant.Token > _lastWriter.GetValueOrDefault(user.Path), $"S6: {grant.Token} on {user.Path} is not new");
            _lastWriter[user.Path] = grant.Token;
        }
    }

    private sealed class User(UserSimulation run, UserGroup.Member member, ResourceName name, int adoptsFrom = 0) : HostedLock
    {
        public UserGroup.Member Member { get; set; } = member;

        public int Process { get; } = ++run._lastProcess;

        public ResourceName Name => name;

        public User? Above { get; init; }

        public string Path => field ??= $"{Above?.Name}/{name}";

        public bool Persists { get; init; }

        public bool IsOrphan { get; set; }

        public bool IsLost { get; private set; }

        public new LockMode? Mode { get; set; }

        public LockMode Wanted { get; set; }

        public LockFailure? Failure { get; private set; }

        internal override int AdoptsFrom => adoptsFrom;

        protected internal override void OnGranted(LockGrant held)
        {
            run.CheckGrant(this, held);
            Mode = Wanted = held.Mode;
        }

        protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held)
        {
            (Failure, Mode, Wanted) = (failure, held?.Mode, held?.Mode ?? LockMode.NL);
            if (held is null)
            {
                run._users.Remove(this);
            }
        }

        protected internal override void OnBlocking(LockMode mode) => Check(Mode is not null, "notice: before the grant");

        protected internal override void OnLost(string reason) => IsLost = true;
    }
}
