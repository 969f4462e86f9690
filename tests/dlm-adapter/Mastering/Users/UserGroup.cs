using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>Members that run <see cref="UserLocks"/> on real cores, and the messages between them.</summary>
internal sealed class UserGroup(LockTableMutations orphanMutations, UserLockMutations mutations, int locksAtHand)
{
    private readonly List<(MemberId From, OutgoingMessage Sent)> _underWay = [];
    private MonotonicTime _now = new(1_000_000_000);
    private ulong _lastMember;
    private ulong _generation;

    public List<Member> Members { get; } = [];

    public Member Join(int slot)
    {
        GroupMember identity = LockSpaceDriver.MemberOf(++_lastMember, slot);
        LockSpaceCore core = new(new LockSpaceOptions { Self = identity.Id, LocksAtHand = locksAtHand });
        core.SetLease(MonotonicTime.DistantFuture, _now);
        UserLocks users = new(core, new HostCounters([]), orphanMutations) { KeepsOrphans = true, Mutations = mutations };
        Members.Add(new Member(identity, core, users));
        return Members[^1];
    }

    public void Start(params GroupMember[] departed)
    {
        Generation next = new(++_generation);
        GroupMember[] all = [.. Members.Select(member => member.Identity)];
        Members.ForEach(member => Step(member, _ => member.Core.Start(next, all, departed, _now)));
    }

    public void Step(Member member, Action<UserLocks> input)
    {
        member.Users.BeginStep(_now);
        input(member.Users);
        member.Users.Reports.Deliver();
        _underWay.AddRange(member.Core.Effects.Messages.Select(sent => (member.Core.Self, sent)));
        member.Core.Effects.Clear();
    }

    /// <summary>Delivers the oldest message from one sender.</summary>
    public void DeliverFrom(MemberId sender)
    {
        if (_underWay.FindIndex(each => each.From == sender) is >= 0 and int at)
        {
            OutgoingMessage sent = _underWay[at].Sent;
            _underWay.RemoveAt(at);
            if (Members.Find(member => member.Core.Self == sent.To) is { } to)
            {
                Step(to, _ => to.Core.Receive(sender, sent.Message, _now));
            }
        }
    }

    /// <summary>Lets time pass, and delivers every message.</summary>
    public void Settle()
    {
        for (int round = 0; round < 4; round++)
        {
            _now += TimeSpan.FromMilliseconds(100);
            Members.ForEach(member => Step(member, _ => member.Core.Tick(_now)));
            for (int delivered = 0; _underWay.Count > 0; delivered++)
            {
                Assert.True(delivered < 100_000, "the messages never end");
                DeliverFrom(_underWay[0].From);
            }

            LockSpaceAudit.TryCheck(Members.ConvertAll(member => member.Core));
        }
    }

    internal sealed record Member(GroupMember Identity, LockSpaceCore Core, UserLocks Users);
}
