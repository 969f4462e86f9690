using Cluster.Linearizability.Locks;

namespace Cluster.Linearizability.Tests;

public sealed class RandomHistoryTests
{
    [Fact]
    public void Whatever_the_specification_itself_did_is_accepted()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var history = RandomHistory.Make(seed, operations: 150, clients: 2 + (seed % 7), keys: 1 + (seed % 3));
            CheckResult<GuardedCall> result = Check(history);
            Assert.True(result.Verdict == Verdict.Linearizable, $"seed {seed}: {result}");
        }
    }

    [Theory]
    [MemberData(nameof(Corruptions))]
    public void The_same_with_one_thing_that_cannot_be_is_refused(string corruption)
    {
        int corrupted = 0;
        for (int seed = 0; seed < 100; seed++)
        {
            List<Operation<GuardedCall>> history = RandomHistory.Make(seed, operations: 100, clients: 2 + (seed % 7), keys: 1);
            if (Corruption.All[corruption](history, new Random(seed)) is { } changed)
            {
                corrupted++;
                CheckResult<GuardedCall> result = Check(changed);
                Assert.True(result.Verdict == Verdict.NotLinearizable, $"seed {seed}: {result}");
            }
        }

        Assert.True(corrupted >= 50, $"only {corrupted} histories had a place for it");
    }

    public static TheoryData<string> Corruptions() => new(Corruption.All.Keys);

    [Fact]
    public void Ten_thousand_operations_need_few_configurations()
    {
        List<Operation<GuardedCall>> history = RandomHistory.Make(seed: 1, operations: 10_000, clients: 8, keys: 50);
        CheckResult<GuardedCall> good = Check(history);
        Assert.True(good.Verdict == Verdict.Linearizable, good.ToString());
        Assert.InRange(good.Configurations, 1, 100_000);
        int late = history.FindLastIndex(o => o.Call is GuardedCall.Read && o.Answered is not null);
        history[late] = history[late] with { Call = (GuardedCall.Read)history[late].Call with { Value = -1 } };
        CheckResult<GuardedCall> bad = Check(history);
        Assert.Equal(history[late], Assert.Single(bad.Misfits).Next);
        Assert.InRange(bad.Configurations, 1, 100_000);
    }

    private static CheckResult<GuardedCall> Check(List<Operation<GuardedCall>> history) =>
        LinearizabilityChecker.Check(new GuardedRegister(), history);
}
