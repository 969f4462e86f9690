using Cluster.Locks;
using ValueBlock = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Linearizability.Tests;

/// <summary>The value block of a resource on which #9 holds NL all the time, so that it is not forgotten.</summary>
public sealed class ValueBlockTests
{
    private static readonly ValueBlock s_invalid = new("whatever", IsValid: false);

    [Fact]
    public void A_reader_gets_what_the_last_writer_left()
    {
        Assert.True(Written().Lock(20, 21, 3, LockMode.PR, returned: new("b")).IsPossible());
        Assert.False(Written().Lock(20, 21, 3, LockMode.PR, returned: new("a")).IsPossible());
        Assert.False(Written().Lock(20, 21, 3, LockMode.PR, returned: ValueBlock.Fresh).IsPossible());
        Assert.False(Written().Lock(20, 21, 3, LockMode.PR, returned: s_invalid).IsPossible());
        Assert.True(Written().Convert(20, 21, 9, LockMode.CR, given: "", returned: new("b")).IsPossible());

        static Story Written() => Kept()
            .Lock(2, 3, 1, LockMode.EX).Unlock(4, 5, 1, "a")
            .Lock(6, 7, 2, LockMode.PW).Convert(8, 9, 2, LockMode.CR, given: "b");
    }

    [Theory]
    [InlineData(LockMode.EX, LockMode.EX, true)]
    [InlineData(LockMode.PW, LockMode.PW, true)]
    [InlineData(LockMode.PW, LockMode.EX, false)]
    [InlineData(LockMode.PR, LockMode.NL, false)]
    [InlineData(LockMode.CW, LockMode.NL, false)]
    public void The_table_says_which_conversion_writes(LockMode from, LockMode to, bool writes)
    {
        Story story = Kept().Lock(2, 3, 1, from).Convert(4, 5, 1, to, given: "new").Convert(6, 7, 1, LockMode.NL)
            .Lock(8, 9, 2, LockMode.CR, returned: writes ? new("new") : ValueBlock.Fresh);
        Assert.True(story.IsPossible());
    }

    [Fact]
    public void A_conversion_that_gives_nothing_back_can_not_have_returned_a_value() => Assert.False(
        Kept().Lock(2, 3, 1, LockMode.PR).Convert(4, 5, 1, LockMode.CR, given: "", returned: ValueBlock.Fresh).IsPossible());

    [Fact]
    public void The_death_of_a_writer_makes_it_not_valid_until_the_next_write()
    {
        Assert.True(Died(LockMode.PW).Lock(8, 9, 2, LockMode.EX, returned: s_invalid).IsPossible());
        Assert.False(Died(LockMode.PW).Lock(8, 9, 2, LockMode.EX, returned: ValueBlock.Fresh).IsPossible());
        Assert.True(Died(LockMode.PR).Lock(8, 9, 2, LockMode.EX, returned: ValueBlock.Fresh).IsPossible());
        Assert.True(
            Died(LockMode.PW).Lock(8, 9, 2, LockMode.EX, returned: s_invalid).Unlock(10, 11, 2, "c")
                .Lock(12, 13, 3, LockMode.CR, returned: new("c")).IsPossible());

        static Story Died(LockMode mode) => Kept().Lock(2, 3, 1, mode, returned: ValueBlock.Fresh).Lose(4, 1);
    }

    [Fact]
    public void A_writer_can_declare_it_not_valid() => Assert.False(
        Kept().Lock(2, 3, 1, LockMode.EX).Unlock(4, 5, 1, "x", invalidates: true)
            .Lock(6, 7, 2, LockMode.PR, returned: new("x")).IsPossible());

    [Theory]
    [InlineData(LockMode.PR, false)]
    [InlineData(LockMode.CR, true)]
    public void A_new_master_trusts_only_holders_above_CR(LockMode survivor, bool mayBeInvalid)
    {
        Assert.True(Rebuilt().Lock(8, 9, 2, LockMode.CR, returned: ValueBlock.Fresh).IsPossible());
        Assert.Equal(mayBeInvalid, Rebuilt().Lock(8, 9, 2, LockMode.CR, returned: s_invalid).IsPossible());

        Story Rebuilt() => Kept().Lock(2, 3, 1, survivor, returned: ValueBlock.Fresh).Rebuild(4);
    }

    [Fact]
    public void A_resource_that_nobody_holds_may_be_forgotten_but_does_not_go_back()
    {
        Assert.True(Left().Lock(8, 9, 3, LockMode.PR, returned: new("b")).IsPossible());
        Assert.True(Left().Lock(8, 9, 3, LockMode.PR, returned: ValueBlock.Fresh).IsPossible());
        Assert.False(Left().Lock(8, 9, 3, LockMode.PR, returned: new("a")).IsPossible());
        Assert.False(
            Left().Lock(8, 9, 3, LockMode.PR, returned: ValueBlock.Fresh)
                .Lock(10, 11, 4, LockMode.PR, returned: new("b")).IsPossible());

        static Story Left() => new Story()
            .Lock(0, 1, 1, LockMode.EX).Unlock(2, 3, 1, "a")
            .Lock(4, 5, 2, LockMode.EX).Unlock(6, 7, 2, "b");
    }

    private static Story Kept() => new Story().Lock(0, 1, 9, LockMode.NL);
}
