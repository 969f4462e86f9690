using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>Range locks between members: on the wire, in a recovery, and beside a release that lacks them.</summary>
public sealed class RangeMemberTests
{
    private static readonly ResourceName File = ResourceName.Create("file");
    private readonly LockSpaceDriver _space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();

    [Theory]
    [InlineData(1)]
    [InlineData(LockMessageCodec.MaxBatch)]
    public void All_of_a_range_survives_the_wire(int claims)
    {
        RangeTerms range = new(new LockRange(7, ulong.MaxValue))
        {
            Grows = true,
            Family = ulong.MaxValue,
            Scope = 3,
            Process = -1,
            Tests = LockMode.NL,
            Conflict = new LockConflict(LockMode.PW, new LockRange(1, 9), new MemberId(4), new NodeId(5), 6),
        };
        LockMessageBody.Request request = new(File, 1, 1, LockMode.NL, LockFlags.None) { Range = range };
        LockMessageBody.Completed grant = new(1, 1, LockStatus.Granted, LockMode.NL, default, false) { Range = range };
        AdoptedLock[] held =
            [.. Enumerable.Repeat(new AdoptedLock(File, 1, LockMode.PR, default, 1, null, 0) { Range = range }, claims)];

        Assert.Equal(request, RoundTrip(request));
        Assert.Equal(grant, RoundTrip(grant));
        Assert.Equal(held, RoundTrip(new LockMessageBody.Holding(held)).Locks);
        Assert.Throws<LockMessageFormatException>(() => RoundTrip(request with { Range = new RangeTerms(new LockRange(2, 1)) }));
    }

    [Fact]
    public void A_new_master_keeps_a_grown_range_as_it_was_granted()
    {
        Request(1, 0, 9);
        LockId grown = Request(2, 50, 50, grows: true);
        _space.Kill(1);
        _space.StopAll(1, 1);
        _space.StartAll(2);
        _space.DeliverAll();

        Assert.Equal(new LockRange(10, ulong.MaxValue), _space[2].RangeOf(grown)!.Range);
        Assert.True(_space.IsGranted(Request(3, 0, 9)));
        Assert.False(_space.IsGranted(Request(3, 10, 10)));
        Assert.Equal([new BlockingNotice(grown, LockMode.EX)], _space.Notices);
    }

    [Fact]
    public void Ranges_are_refused_while_a_member_lacks_them()
    {
        AddMemberWithoutRanges();
        LockId duringRecovery = Request(1, 0, 9);
        LockId afterwards = Request(2, 0, 9);

        Assert.Equal(
            [(duringRecovery, LockStatus.Unsupported), (afterwards, LockStatus.Unsupported)],
            _space.Completions.Select(each => (each.Id, each.Status)));
        Assert.DoesNotContain(_space.Sent, sent => sent.Body is LockMessageBody.Request);
        Assert.Equal((LockSpaceState.Granting, 0), (_space[4].State, _space[1].Counters.LocalLocks));
    }

    [Fact]
    public void A_member_that_lacks_ranges_cannot_join_while_one_is_held()
    {
        LockId held = Request(2, 0, 9);
        AddMemberWithoutRanges();
        _space.DeliverAll();
        Assert.Equal(LockSpaceState.Ended, _space[4].State);

        _space.Kill(4);
        _space.StopAll(2, 4);
        _space.StartAll(3);
        Assert.False(_space.IsGranted(Request(1, 9, 10)));
        Assert.True(_space.IsGranted(Request(1, 11, 11)));
        Assert.Equal([new BlockingNotice(held, LockMode.EX)], _space.Notices);
    }

    [Theory]
    [InlineData(20, 0, LockMode.NL)]
    [InlineData(9, 7, LockMode.NL)]
    [InlineData(9, 0, LockMode.EX)]
    public void A_holder_blocks_only_what_overlaps_it_and_is_of_another_family(ulong first, ulong family, LockMode blocked)
    {
        LockId held = Request(2, 0, 9, family: 7);
        Request(1, 20, 29);
        Assert.False(_space.IsGranted(Request(2, first, 29, family: family)));

        _space.Do(2, core => core.Inquire(held, InquiryTopic.Blocking, 0, _space.Now + TimeSpan.FromSeconds(1), _space.Now));
        _space.DeliverAll();
        Assert.Equal(blocked, Assert.Single(_space[2].InquiryResults).Report!.Blocked);
    }

    private static T RoundTrip<T>(T body)
        where T : LockMessageBody =>
        (T)LockMessageCodec.Decode(LockMessageCodec.Encode(new LockMessage(new Generation(1), 1, 0, body))).Body!;

    private void AddMemberWithoutRanges()
    {
        _space.Options = _space.Options with { Abilities = Abilities.None };
        _space.StopAll(1);
        _space.Add(4, 3);
        _space.StartAll(2);
    }

    private LockId Request(ulong member, ulong first, ulong last, bool grows = false, ulong family = 0)
    {
        LockId id = default;
        WaitTerms terms = new() { Range = new RangeTerms(new LockRange(first, last)) { Grows = grows, Family = family } };
        _space.Do(member, core => id = core.Request(File, LockMode.EX, LockFlags.None, _space.Now, terms));
        _space.DeliverAll();
        return id;
    }
}
