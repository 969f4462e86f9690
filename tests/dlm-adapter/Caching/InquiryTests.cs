using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

public sealed class InquiryTests
{
    private readonly LockSpaceDriver _space = new(MasteringPolicy.LowestSlot);

    [Tier(Tier.Default)]
    [Fact]
    public void A_glimpse_returns_a_value_that_was_present_during_it() => RunSeeds(2, 2);

    [Tier(Tier.Full)]
    [Fact]
    public void A_glimpse_does_so_on_further_seeds() => RunSeeds(101, 200);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData((int)InquiryMutations.SkipWriters)]
    [InlineData((int)InquiryMutations.KeepFirstReport)]
    public void A_stale_glimpse_is_caught(int mutation) => Assert.StartsWith(
        "stale",
        Assert.Throws<Violation>(new GlimpseSimulation(1, (InquiryMutations)mutation).Run).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_writer_that_does_not_answer_is_silent_at_the_deadline_and_gets_no_notice()
    {
        Begin(oldMember: 0, InquiryTopic.Writers);
        Assert.Null(ResultAfter(0.9));
        Assert.Equal(WriterOutcome.Silent, Assert.Single(ResultAfter(0.1)!.Value.Report!.Writers).Answer.Outcome);
        Assert.Single(_space[2].WriterQuestions);
        Assert.Empty(_space.Notices);
    }

    [Fact]
    public void A_writer_whose_member_is_down_has_failed_before_it_is_fenced()
    {
        Begin(oldMember: 0, InquiryTopic.Writers);
        _space.Kill(2);
        _space.StopAll(1, 2);
        Assert.Equal(WriterOutcome.Failed, Assert.Single(ResultAfter(0.1)!.Value.Report!.Writers).Answer.Outcome);
    }

    [Fact]
    public void A_released_member_is_sent_no_inquiry_as_a_writer()
    {
        Begin(oldMember: 2, InquiryTopic.Writers);
        Assert.Equal(WriterOutcome.TooOld, Assert.Single(ResultAfter(0)!.Value.Report!.Writers).Answer.Outcome);
        Assert.DoesNotContain(_space.Sent, sent => sent.To == 2);
    }

    [Fact]
    public void A_released_member_is_sent_no_inquiry_as_a_master()
    {
        Begin(oldMember: 1, InquiryTopic.Writers);
        Assert.Equal(InquiryEnd.MasterTooOld, ResultAfter(0)!.Value.End);
        Assert.Empty(_space.Sent);
    }

    [Fact]
    public void Without_a_master_an_inquiry_times_out()
    {
        Begin(oldMember: 0, InquiryTopic.Writers, deliver: false);
        _space.Kill(1);
        _space.StopAll(1, 1);
        Assert.Equal(InquiryEnd.TimedOut, ResultAfter(1)!.Value.End);
    }

    [Fact]
    public void No_token_is_reserved_for_a_lock_that_is_not_exclusive()
    {
        Begin(oldMember: 0, InquiryTopic.Tokens);
        Assert.Equal(FencingToken.None, ResultAfter(0)!.Value.Report!.FirstToken);
    }

    private static void RunSeeds(ulong first, ulong count)
    {
        (int fromWriters, int fromMaster) = (0, 0);
        for (ulong seed = first; seed < first + count; seed++)
        {
            GlimpseSimulation run = new(seed, InquiryMutations.None);
            Assert.True(Record.Exception(run.Run) is var broken && broken is null, $"seed {seed}: {broken}");
            (fromWriters, fromMaster) = (fromWriters + run.FromWriters, fromMaster + run.FromMaster);
        }

        Assert.True(Math.Min(fromWriters, fromMaster) > 10 * (int)count, $"too tame: {fromWriters} and {fromMaster} answers");
    }

    // Member 1 is the master, 2 holds EX, and 3 inquires under NL.
    private void Begin(ulong oldMember, InquiryTopic topic, bool deliver = true)
    {
        for (ulong member = 1; member <= 3; member++)
        {
            _space.Options = _space.Options with { Abilities = member == oldMember ? Abilities.None : Abilities.All };
            _space.Add(member, (int)member);
        }

        _space.Started().Request(2, "r", LockMode.EX);
        LockId own = _space.Request(3, "r", LockMode.NL, LockFlags.Expedite);
        _space.DeliverAll();
        _space.Forget();
        _space.Do(3, core => core.Inquire(own, topic, 8, _space.Now + TimeSpan.FromSeconds(1), _space.Now));
        _space.DeliverAll((_, _) => deliver);
    }

    private InquiryResult? ResultAfter(double seconds)
    {
        _space.Tick(TimeSpan.FromSeconds(seconds));
        _space.DeliverAll();
        return _space[3].InquiryResults.TryDequeue(out InquiryResult result) ? result : null;
    }
}
