using Cluster.Linearizability.Locks;
using Cluster.Locks;

namespace Cluster.Linearizability.Tests;

public sealed class LockStoryTests
{
    [Theory]
    [MemberData(nameof(Modes))]
    public void Two_hold_a_resource_together_only_in_compatible_modes(LockMode first, LockMode second)
    {
        Story together = new Story().Lock(0, 1, 1, first).Lock(2, 3, 2, second).Unlock(4, 5, 1);
        bool compatible = LockCompatibility.AreCompatible(first, second);
        Assert.Equal(compatible, together.IsPossible());
        Story after = new Story().Lock(0, 1, 1, first).Lock(2, 5, 2, second).Unlock(4, 5, 1);
        Assert.True(after.IsPossible());
        Story converted = new Story().Lock(0, 1, 1, first).Lock(2, 3, 2, LockMode.NL).Convert(4, 5, 2, second);
        Assert.Equal(compatible, converted.IsPossible());
    }

    public static TheoryData<LockMode, LockMode> Modes() =>
        new(from first in Enum.GetValues<LockMode>() from second in Enum.GetValues<LockMode>() select (first, second));

    [Fact]
    public void An_update_is_not_lost()
    {
        Story exact = new Story().Lock(0, 1, 1, LockMode.EX).Read(2, 3, 1, 0).Write(4, 5, 1, 1).Unlock(6, 7, 1)
            .Lock(0, 9, 2, LockMode.EX).Read(10, 11, 2, 1).Write(12, 13, 2, 2).Unlock(14, 15, 2);
        Assert.True(exact.IsPossible());
        Story lost = new Story().Lock(0, 1, 1, LockMode.EX).Read(2, 3, 1, 0).Write(4, 5, 1, 1).Unlock(6, 7, 1)
            .Lock(0, 9, 2, LockMode.EX).Read(10, 11, 2, 0).Write(12, 13, 2, 1).Unlock(14, 15, 2);
        CheckResult<GuardedCall> result = lost.Check();
        Assert.Equal(new GuardedCall.Read(2, 0), Assert.Single(result.Misfits).Next.Call);
    }

    [Fact]
    public void A_register_is_used_only_under_its_lock()
    {
        Assert.False(new Story().Read(0, 1, 1, 0).IsPossible());
        Assert.False(new Story().Lock(0, 1, 1, LockMode.PR).Write(2, 3, 1, 5).IsPossible());
        Assert.False(new Story().Lock(0, 1, 1, LockMode.EX).Unlock(2, 3, 1).Write(4, 5, 1, 5).IsPossible());
        Assert.False(new Story().Lock(0, 1, 1, LockMode.NL).Read(2, 3, 1, 0).IsPossible());
    }

    [Fact]
    public void Tokens_grow_with_each_exclusive_grant()
    {
        Assert.True(Twice(LockMode.EX, 5, 6).IsPossible());
        Assert.False(Twice(LockMode.EX, 5, 5).IsPossible());
        Assert.False(Twice(LockMode.PW, 5, 4).IsPossible());
        Assert.True(Twice(LockMode.PR, 5, 4).IsPossible());
        Story converted = new Story().Lock(0, 1, 1, LockMode.EX, 5)
            .Convert(2, 3, 1, LockMode.CR, 6).Convert(4, 5, 1, LockMode.PW, 5);
        Assert.False(converted.IsPossible());

        static Story Twice(LockMode mode, ulong first, ulong second) =>
            new Story().Lock(0, 1, 1, mode, first).Unlock(2, 3, 1).Lock(4, 5, 2, mode, second);
    }

    [Fact]
    public void What_a_dead_holder_held_is_given_on_only_after_it_may_have_lost_it()
    {
        Assert.True(new Story().Lock(0, 1, 1, LockMode.EX).Lose(10, 1).Lock(2, 11, 2, LockMode.EX).IsPossible());
        Assert.True(new Story().Lock(0, 1, 1, LockMode.EX).Lose(10, 1).Lock(900, 901, 2, LockMode.EX).IsPossible());
        Story early = new Story().Lock(0, 1, 1, LockMode.EX).Lose(10, 1).Lock(2, 9, 2, LockMode.EX);
        CheckResult<GuardedCall> result = early.Check();
        Assert.Equal(Verdict.NotLinearizable, result.Verdict);
        Assert.Contains("held by #1 in EX", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_that_was_under_way_when_its_holder_died_comes_before_the_next_holder_or_never()
    {
        Assert.True(Died().Read(20, 21, 2, 7).Read(22, 23, 2, 7).IsPossible());
        Assert.True(Died().Read(20, 21, 2, 0).Read(22, 23, 2, 0).IsPossible());
        Assert.False(Died().Read(20, 21, 2, 0).Read(22, 23, 2, 7).IsPossible());

        static Story Died() =>
            new Story().Lock(0, 1, 1, LockMode.EX).Write(2, null, 1, 7).Lose(10, 1).Lock(11, 12, 2, LockMode.EX);
    }

    [Fact]
    public void A_lock_is_converted_and_released_only_while_it_is_held()
    {
        Assert.False(new Story().Convert(0, 1, 1, LockMode.PR).IsPossible());
        Assert.False(new Story().Lock(0, 1, 1, LockMode.PR).Unlock(2, 3, 1).Unlock(4, 5, 1).IsPossible());
        Assert.False(new Story().Lock(0, 1, 1, LockMode.CR).Lock(2, 3, 1, LockMode.CR).IsPossible());
    }
}
