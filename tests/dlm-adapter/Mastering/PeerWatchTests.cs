using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

public sealed class PeerWatchTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private LockSpaceDriver _space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2, 3).Started();

    [Fact]
    public void An_idle_link_carries_one_heartbeat_every_two_seconds_and_no_member_is_named()
    {
        Run(seconds: 9);
        Assert.All(_space.Sent, sent => Assert.IsType<LockMessageBody.Introduction>(sent.Body));
        Assert.Equal([4, 4, 4, 4, 4, 4], _space.Sent.CountBy(sent => (sent.From, sent.To)).Select(link => link.Value));
        Assert.Equal(["/", "/", "/"], Reports(1, 2, 3));
    }

    [Fact]
    public void A_link_in_use_carries_no_heartbeat()
    {
        for (int second = 0; second < 5; second++)
        {
            _space.Request(2, $"r{second}", LockMode.EX);
            Run(seconds: 1);
        }

        Assert.DoesNotContain(_space.Sent, sent => sent is (1 or 2, 1 or 2, LockMessageBody.Introduction));
        Assert.Contains(_space.Sent, sent => sent is (2, 3, LockMessageBody.Introduction));
    }

    [Fact]
    public void A_heartbeat_makes_its_receiver_send_nothing_again()
    {
        Run(seconds: 1.9);
        _space.Request(2, "r", LockMode.EX);
        _space.LoseAll();
        for (int i = 0; i < 4; i++)
        {
            _space.Now += Step * 3;
            _space.Do(1, core => core.Tick(_space.Now));
        }

        Assert.Contains(_space.Sent, sent => sent is (1, 2, LockMessageBody.Introduction));
        _space.DeliverAll();
        Assert.Single(_space.Sent, sent => sent.Body is LockMessageBody.Request);
    }

    [Fact]
    public void Both_ends_of_a_cut_idle_link_name_each_other_until_it_works_again()
    {
        Run(seconds: 0.1); // the last acknowledgements of the recovery
        Run(seconds: 4.8, Cut(1, 3));
        Assert.Equal(["/", "/", "/"], Reports(1, 2, 3));
        Run(seconds: 0.6, Cut(1, 3));
        Assert.Equal(["m3/", "/", "m1/"], Reports(1, 2, 3));
        Run(seconds: 0.6);
        Assert.Equal(["/", "/", "/"], Reports(1, 2, 3));
    }

    [Fact]
    public void A_link_that_is_cut_in_one_direction_is_named_too()
    {
        Run(seconds: 0.1);
        Run(seconds: 5.5, (from, to) => (from, to) != (1, 3));
        Assert.Equal(["m3/", "/", "m1/"], Reports(1, 2, 3));
    }

    [Fact]
    public void A_recovery_awaits_the_hung_member_and_the_joiner_that_waits_for_it()
    {
        _space.StopAll(1);
        _space.Add(4, slot: 3);
        _space.Start(1, 2);
        _space.Start(2, 2);
        _space.Start(4, 2);
        Run(seconds: 1.9, hung: 3);
        Assert.Equal(["/", "/", "/"], Reports(1, 2, 4));
        Run(seconds: 0.6, hung: 3);
        Assert.Equal(["/m3,m4", "/m3,m4", "/m3"], Reports(1, 2, 4));
        Run(seconds: 1, hung: 3);
        Assert.Equal(["m3/m3,m4", "m3/m3,m4", "m3/m3"], Reports(1, 2, 4));

        _space.StopAll(2);
        Assert.Equal(["m3/", "m3/", "m3/"], Reports(1, 2, 4));
    }

    [Fact]
    public void Members_that_any_stop_has_named_get_no_heartbeat_and_are_not_named()
    {
        Run(seconds: 0.5);
        _space.Kill(3);
        _space.StopAll(1, departed: 3);
        _space.StopAll(1);
        Run(seconds: 6, Cut(1, 2));
        Assert.DoesNotContain(_space.Sent, sent => sent.To == 3);
        Assert.Equal(["m2/", "m1/"], Reports(1, 2));
    }

    [Fact]
    public void A_member_that_was_paused_counts_from_the_end_of_its_pause()
    {
        _space.Request(2, "r", LockMode.EX);
        Run(seconds: 0.5, Cut(1, 2));
        Run(seconds: 10, Cut(1, 2), hung: 2);
        _space.Request(2, "s", LockMode.EX); // an input before its first tick
        Assert.Equal(["/"], Reports(2));
        Run(seconds: 2.9, Cut(1, 2));
        Assert.Equal(["/"], Reports(2));
        Run(seconds: 0.4, Cut(1, 2));
        Assert.Equal(["m1/"], Reports(2));
    }

    [Fact]
    public void A_member_that_has_ended_names_no_other()
    {
        Run(seconds: 5.5, Cut(1, 3));
        _space.Do(1, core => core.End("it leaves"));
        Assert.Equal(["/", "m1/"], Reports(1, 3));
    }

    [Theory]
    [InlineData(32, Abilities.All, 32 * 31)]
    [InlineData(33, Abilities.All, (33 * 6) - 12)]
    [InlineData(66, Abilities.All, (66 * 6) - 12)]
    [InlineData(33, Abilities.None, 33 * 32)]
    public void A_large_idle_space_uses_three_links_a_member_unless_one_runs_an_older_release(int size, Abilities last, int used)
    {
        StartMany(size, last);
        Assert.Equal(used, CountLinksInUse());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(12)]
    public void Both_ends_of_every_link_across_a_partition_of_a_large_space_are_named_in_time(ulong smallerSide)
    {
        StartMany(36);
        bool Passes(ulong from, ulong to) => (from <= smallerSide) == (to <= smallerSide);

        Run(seconds: 5.5, Passes);

        Assert.All(_space.Members, member => Assert.Equal(
            _space.Members.Where(other => !Passes(member, other)),
            _space[member].FindStalledPeers().Unreachable.Select(peer => peer.Value)));
        Run(seconds: 12);
        Assert.All(Reports([.. _space.Members]), report => Assert.Equal("/", report));
        Assert.Equal((36 * 6) - 12, CountLinksInUse());
    }

    [Fact]
    public void A_departed_monitor_is_replaced_before_the_recovery()
    {
        StartMany(36);
        _space.Kill(1);
        _space.StopAll(1, departed: 1);
        Assert.Equal((35 * 6) - 12, CountLinksInUse());
    }

    private void StartMany(int size, Abilities ofLast = Abilities.All)
    {
        _space = new LockSpaceDriver(MasteringPolicy.LowestSlot);
        for (int member = 1; member <= size; member++)
        {
            _space.Options = _space.Options with { Abilities = member == size ? ofLast : Abilities.All };
            _space.Add((ulong)member, slot: member - 1);
        }

        _space.Started();
        Run(seconds: 3);
    }

    private int CountLinksInUse()
    {
        _space.Sent.Clear();
        Run(seconds: 3);
        return _space.Sent.DistinctBy(sent => (sent.From, sent.To)).Count();
    }

    private static Func<ulong, ulong, bool> Cut(ulong one, ulong other) =>
        (from, to) => (from, to) != (one, other) && (from, to) != (other, one);

    private void Run(double seconds, Func<ulong, ulong, bool>? passes = null, ulong hung = 0) =>
        _space.Run(TimeSpan.FromSeconds(seconds), Step, passes, hung);

    // "unreachable/awaited" of each member.
    private string[] Reports(params ulong[] members) =>
        [.. members.Select(member => _space[member].FindStalledPeers()).Select(r => $"{List(r.Unreachable)}/{List(r.Awaited)}")];

    private static string List(IReadOnlyList<MemberId> members) => string.Join(',', members);
}
