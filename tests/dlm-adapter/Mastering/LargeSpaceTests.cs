using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>What a lock space above <see cref="LockSpaceOptions.MaxMeshMembers"/> sends, and what its members report.</summary>
[CpuBound]
public sealed class LargeSpaceTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private LockSpaceDriver _space = new(MasteringPolicy.Directory);

    [Theory]
    [InlineData("join")]
    [InlineData("failure")]
    [InlineData("failure of the oldest")]
    [InlineData("interim generation")]
    [InlineData("pause")]
    [InlineData("pause of the oldest")]
    [InlineData("short isolation")]
    [InlineData("all turn busy")]
    public void Twice_the_members_cost_twice_the_messages_and_links(string change)
    {
        (int messages, int links) = Count(36, change);
        (int moreMessages, int moreLinks) = Count(72, change);

        Assert.True(
            moreMessages < 2.5 * messages && moreLinks < 2.5 * links,
            $"{messages} messages on {links} links became {moreMessages} on {moreLinks}");
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 32)]
    [InlineData(32, 1)]
    [InlineData(10, 23)]
    [InlineData(29, 4, true)]
    public void A_cut_that_spares_the_monitors_is_named_in_full_once_a_request_crosses_it(int near, int far, bool isApart = false)
    {
        Start(36);
        Run(seconds: 2);
        ulong[] others = [.. _space.Members.Where(member => _space.Sent.Count(sent => sent.From == member) < 35)];
        (ulong[] one, ulong[] other) = (others[..near], others[^far..]);
        bool Passes(ulong from, ulong to) =>
            !(one.Contains(from) && other.Contains(to)) && !(one.Contains(to) && other.Contains(from))
            && !(isApart && from != to && other.Contains(from) && other.Contains(to));

        _space.Request(one[^1], _space.NameFor(other[^1]), LockMode.EX);
        Run(seconds: isApart ? 8.5 : 6.5, Passes);

        Assert.All(_space.Members, member => Assert.Equal(
            _space.Members.Where(peer => !Passes(member, peer)),
            _space[member].FindStalledPeers().Unreachable.Select(peer => peer.Value)));
        Run(seconds: 2);
        _space.Forget();
        Run(seconds: 2);
        Assert.DoesNotContain(_space.Sent, sent => others.Contains(sent.From) && others.Contains(sent.To));
    }

    [Fact]
    public void Only_the_member_that_holds_a_recovery_up_awaits_no_other()
    {
        Start(36);
        _space.StopAll(1);
        ulong[] prompt = [.. _space.Members.Where(member => member != 20)];
        Array.ForEach(prompt, member => _space.Start(member, 2));
        Run(seconds: 3);

        Assert.All(prompt, member =>
            Assert.Equal(member == 1 ? 20UL : 1, Assert.Single(_space[member].FindStalledPeers().Awaited).Value));
        Assert.Equal(
            "all members to report their mastered resources to member 1 on n1 (recovery of generation 2)",
            _space[2].WaitsFor(_space.Now));
    }

    [Fact]
    public void A_newcomer_with_other_value_blocks_leaves()
    {
        Start(36);
        _space.StopAll(1);
        _space.Options = _space.Options with { ValueBlockSize = 64 };
        _space.Add(100, slot: 36);
        _space.StartAll(2);
        _space.DeliverAll();

        Assert.Equal([100UL], _space.Members.Where(member => _space[member].State != LockSpaceState.Recovering));
        Assert.StartsWith("its value blocks have 64 bytes", _space[100].EndReason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_master_learns_that_a_member_is_busy_when_that_uses_it()
    {
        Count(36, "all turn busy");
        Assert.DoesNotContain(_space.Sent, sent => sent is (5, 6, _));
        _space.Request(5, "own6", LockMode.NL);
        Run(seconds: 0.5);
        Assert.Single(_space.Sent, sent => sent is (5, 6, LockMessageBody.Introduction { IsBusy: true }));
    }

    private (int Messages, int Links) Count(int size, string change)
    {
        Start(size);
        ulong victim = change.EndsWith("oldest", StringComparison.Ordinal) ? 1UL : 20;
        switch (change)
        {
            case "join":
                _space.StopAll(1);
                _space.Add(100, slot: size);
                _space.StartAll(2);
                Run(seconds: 0.5, hung: 100);
                break;
            case "pause" or "pause of the oldest":
                Run(seconds: 2.8, hung: victim);
                break;
            case "short isolation":
                Run(seconds: 4, (from, to) => from != victim && to != victim);
                Run(seconds: 1, (from, to) => (from != victim && to != victim) || (from + to) % 4 != 0);
                break;
            case "all turn busy":
                while (!_space[1].IsBusy)
                {
                    ForAll(core => core.SetLoad(100, _space.Now));
                    Run(seconds: 1);
                }

                break;
            default:
                Fail(victim, isFenced: change != "interim generation");
                break;
        }

        Run(seconds: 2);
        Assert.All(_space.Members, member => Assert.Equal(LockSpaceState.Granting, _space[member].State));
        return (_space.Sent.Count, _space.Sent.DistinctBy(sent => (sent.From, sent.To)).Count());
    }

    private void Fail(ulong victim, bool isFenced)
    {
        GroupMember[] others = [.. _space[victim].Members.Where(member => member.Id.Value != victim)];
        UnfencedMember gone = new(_space[victim].Members.Except(others).Single(), new Generation(1));
        _space.Kill(victim);
        _space.StopAll(1, victim);
        Run(seconds: 1);
        ForAll(core => core.Start(new Generation(2), others, [], isFenced ? [] : [gone], _space.Now));
    }

    private void Start(int size)
    {
        _space = new LockSpaceDriver(MasteringPolicy.Directory);
        for (int member = 1; member <= size; member++)
        {
            _space.Add((ulong)member, slot: member - 1);
        }

        _space.Started();
        Array.ForEach([.. _space.Members], member => _space.Request(member, $"own{member}", LockMode.EX));
        Run(seconds: 3);
        _space.Forget();
    }

    private void ForAll(Action<LockSpaceCore> input) => Array.ForEach([.. _space.Members], member => _space.Do(member, input));

    private void Run(double seconds, Func<ulong, ulong, bool>? passes = null, ulong hung = 0) =>
        _space.Run(TimeSpan.FromSeconds(seconds), Step, passes, hung);
}
