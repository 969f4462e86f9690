using static Cluster.Linearizability.Tests.PlainRegister;

namespace Cluster.Linearizability.Tests;

public sealed class CheckerTests
{
    [Fact]
    public void Nothing_at_all_is_linearizable() => Assert.Equal(Verdict.Linearizable, Check().Verdict);

    [Fact]
    public void Of_concurrent_operations_any_order_will_do()
    {
        Assert.Equal(Verdict.Linearizable, Check(Write(0, 10, 1), Write(0, 10, 2), Read(20, 30, 1)).Verdict);
        Assert.Equal(Verdict.Linearizable, Check(Write(0, 10, 1), Write(0, 10, 2), Read(20, 30, 2)).Verdict);
        Assert.Equal(Verdict.Linearizable, Check(Write(0, 10, 1), Read(5, 6, 0), Read(7, 8, 1)).Verdict);
    }

    [Fact]
    public void A_read_gives_what_was_written_last() =>
        Assert.Equal(Verdict.NotLinearizable, Check(Write(0, 10, 1), Write(11, 20, 2), Read(21, 30, 1)).Verdict);

    [Fact]
    public void Reads_do_not_go_back()
    {
        Assert.Equal(Verdict.NotLinearizable, Check(Write(0, 100, 1), Read(10, 20, 1), Read(30, 40, 0)).Verdict);
        Assert.Equal(Verdict.Linearizable, Check(Write(0, 100, 1), Read(10, 30, 1), Read(20, 40, 0)).Verdict);
    }

    [Fact]
    public void Nothing_takes_effect_before_it_is_called()
    {
        Assert.Equal(Verdict.NotLinearizable, Check(Read(0, 10, 1), Write(11, 20, 1)).Verdict);
        Assert.Equal(Verdict.Linearizable, Check(Read(0, 11, 1), Write(11, 20, 1)).Verdict);
        Assert.Equal(Verdict.NotLinearizable, Check(Read(0, 10, 1), Write(11, null, 1)).Verdict);
    }

    [Fact]
    public void What_was_never_answered_takes_effect_late_or_not_at_all_but_only_once()
    {
        Assert.Equal(Verdict.Linearizable, Check(Write(0, null, 1), Read(10, 20, 0), Read(1000, 1001, 0)).Verdict);
        Assert.Equal(Verdict.Linearizable, Check(Write(0, null, 1), Read(10, 20, 0), Read(1000, 1001, 1)).Verdict);
        Assert.Equal(
            Verdict.NotLinearizable, Check(Write(0, null, 1), Read(10, 20, 1), Write(30, 40, 2), Read(50, 60, 1)).Verdict);
        Assert.Equal(Verdict.Linearizable, Check(Read(0, null, null), Write(1, 2, 1)).Verdict);
    }

    [Fact]
    public void Keys_have_nothing_to_do_with_each_other()
    {
        CheckResult<Call> result = Check(
            Write(0, 10, 1), Read(11, 20, 1), Write(0, 10, 1) with { Key = "b" }, Read(11, 20, 0) with { Key = "b" });
        Misfit<Call> misfit = Assert.Single(result.Misfits);
        Assert.Equal("b", misfit.Next.Key);
    }

    [Fact]
    public void The_explanation_has_the_longest_prefix_and_what_does_not_fit()
    {
        Operation<Call> misfit = Read(40, 50, 1);
        Operation<Call> open = Write(45, 60, 3);
        Operation<Call>[] good = [Write(0, 10, 1), Read(11, 20, 1), Write(21, 30, 2)];
        CheckResult<Call> result = Check([open, misfit, .. good]);
        Misfit<Call> found = Assert.Single(result.Misfits);
        Assert.Equal(good, found.Prefix);
        Assert.Equal(misfit, found.Next);
        Assert.Equal([open], found.Open);
        Assert.Contains("40.0000 ..    50.0000 ms", result.ToString(), StringComparison.Ordinal);
        Assert.Contains("State { Value = 2 }", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_search_that_reaches_its_bound_says_that_it_does_not_know()
    {
        // Twelve writes at once, and then a value that nobody wrote: every set of them must be tried with each as the last.
        Operation<Call>[] history = [.. Enumerable.Range(1, 12).Select(i => Write(0, 10, i)), Read(20, 30, 99)];
        Assert.Equal(Verdict.NotLinearizable, Check(history).Verdict);
        CheckResult<Call> bounded = LinearizabilityChecker.Check(new PlainRegister(), history, limit: 1000);
        Assert.Equal(Verdict.Unknown, bounded.Verdict);
        Assert.Contains("undecided after 1000 configurations", bounded.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void More_operations_at_once_than_can_be_checked_are_undecided()
    {
        Operation<Call>[] most = [.. Enumerable.Range(1, 127).Select(i => Write(0, null, i)), Read(1, 2, 77)];
        Assert.Equal(Verdict.Linearizable, Check(most).Verdict);
        CheckResult<Call> more = Check([Write(0, null, 200), .. most]);
        Assert.Equal(Verdict.Unknown, more.Verdict);
        Assert.Contains("129 operations at once", more.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_answer_before_its_call_is_no_history() =>
        Assert.Throws<ArgumentException>(() => Check(Read(10, 9, 0)));

    private static CheckResult<Call> Check(params Operation<Call>[] history) =>
        LinearizabilityChecker.Check(new PlainRegister(), history);

    private static Operation<Call> Write(int called, int? answered, int value) => At(called, answered, new Call(true, value));

    private static Operation<Call> Read(int called, int? answered, int? value) => At(called, answered, new Call(false, value));

    private static Operation<Call> At(int called, int? answered, Call call) => new(
        "a", called, TimeSpan.FromMilliseconds(called), answered is { } at ? TimeSpan.FromMilliseconds(at) : null, call);
}
