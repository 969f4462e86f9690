using Cluster.Locks.Hosting;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>Users on three real cores, whose messages pass the codec when the test says so.</summary>
internal sealed class TryBench
{
    private readonly Dictionary<LockSpaceCore, UserLocks> _users = [];

    public TryBench(
        ulong releasedMember = 0, UserLockMutations mutations = default, MasteringPolicy policy = MasteringPolicy.LowestSlot)
    {
        Space = new(policy);
        for (ulong member = 1; member <= 3; member++)
        {
            Abilities lacking = member == releasedMember ? Abilities.UseQuestions : Abilities.None;
            Space.Options = Space.Options with { Abilities = Abilities.All & ~lacking };
            Space.Add(member, (int)member);
            _users[Space[member]] = new(Space[member], new HostCounters([])) { KeepsOrphans = true, Mutations = mutations };
        }

        Space.AfterInput = core =>
        {
            _users[core].BeginStep(Space.Now);
            _users[core].Reports.Deliver();
        };
        Space.Started();
    }

    public LockSpaceDriver Space { get; }

    public UserLocks this[ulong member] => _users[Space[member]];

    public void Do(ulong member, Action<UserLocks> input) => Space.Do(member, core => input(_users[core]));

    public User Ask(ulong member, LockMode mode, LockFlags flags = LockFlags.NoQueue, LockRange? range = null)
    {
        User user = new() { Member = Space[member].Self };
        WaitTerms terms = new() { Range = range is { } part ? new RangeTerms(part) : null };
        Do(member, users => users.Request(user, ResourceName.Create("r"), mode, flags, terms, parent: null));
        return user;
    }

    public User Hold(ulong member, LockMode mode, LockFlags flags = LockFlags.None, LockRange? range = null)
    {
        User user = Ask(member, mode, flags, range);
        Space.DeliverAll();
        Assert.Equal(["granted"], user.Reports);
        user.Reports.Clear();
        return user;
    }

    public void Pass(int milliseconds, Func<ulong, ulong, bool>? links = null)
    {
        Space.DeliverAll(links);
        for (int passed = 0; passed < milliseconds; passed += 10)
        {
            Space.Now += TimeSpan.FromMilliseconds(10);
            foreach (ulong member in Space.Members.Where(member => Space[member].NextTick <= Space.Now))
            {
                Space.Do(member, core => core.Tick(Space.Now));
            }

            Space.DeliverAll(links);
        }
    }

    internal sealed class User : HostedLock
    {
        public Membership.MemberId Member { get; init; }

        public List<string> Reports { get; } = [];

        public Func<UseQuestion, LockUse?> Answer { get; set; } = _ => LockUse.InUse;

        protected internal override void OnGranted(LockGrant held) => Reports.Add("granted");

        protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held) => Reports.Add($"{failure}");

        protected internal override void OnBlocking(LockMode mode) => Reports.Add("notice");

        protected internal override LockUse? OnUseQuestion(UseQuestion question) => Answer(question);

        protected internal override void OnLost(string reason) => Reports.Add("lost");
    }
}
