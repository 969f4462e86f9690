using System.Globalization;

namespace Cluster.Locks.LinuxKernel.Posix.Tests;

[CpuBound]
public sealed class PosixSimulationTests
{
    private const int MaxSeedsForMutant = 500;

    private static readonly string[] s_cases =
    [
        "Lock: Success", "Lock: Again", "Lock waiting: Success", "Lock waiting: Interrupted", "Lock waiting: Deadlock",
        "Unlock: Success", "Get: Success", "Get: Conflict", "waiter killed", "killed at a system call", "node down",
        "journal full",
    ];

    [Fact]
    public void Locks_exclude_and_every_call_gets_its_own_answer_through_crashes_and_failovers() => RunSeeds(25);

    [Tier(Tier.Full)]
    [Fact]
    public void So_they_do_under_many_seeds() => RunSeeds(
        int.Parse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS") ?? "1500", CultureInfo.InvariantCulture));

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(PosixMutation.FreedBeforeFence), "S3")]
    [InlineData(nameof(PosixMutation.LocksForgotten), "S8")]
    [InlineData(nameof(PosixMutation.WaitersForgotten), "hang")]
    [InlineData(nameof(PosixMutation.AnswersBeforeJournal), "order")]
    [InlineData(nameof(PosixMutation.LastAnswersNotRepeated), "hang")]
    [InlineData(nameof(PosixMutation.AnswersOneByOne), "order")]
    [InlineData(nameof(PosixMutation.AnswersOutOfOrder), "order")]
    [InlineData(nameof(PosixMutation.UnlockAnsweredEarly), "phantom")]
    [InlineData(nameof(PosixMutation.ReleasedBeforeRemainders), "S8")]
    [InlineData(nameof(PosixMutation.CloseKeepsWaiters), "phantom")]
    public void A_fault_is_caught(string mutation, string promise) => Assert.Contains(
        Enumerable.Range(1, MaxSeedsForMutant)
            .SelectMany(seed => PosixSimulation.Run(seed, Enum.Parse<PosixMutation>(mutation)).Violations.Take(1)),
        violation => violation.StartsWith(promise, StringComparison.Ordinal));

    private static void RunSeeds(int seeds)
    {
        HashSet<string> seen = [];
        for (int seed = 1; seed <= seeds; seed++)
        {
            PosixChecker run = PosixSimulation.Run(seed);
            Assert.True(run.Violations.Count == 0, $"seed {seed}: {string.Join("; ", run.Violations)}");
            seen.UnionWith(run.Seen);
        }

        Assert.Empty(s_cases.Except(seen));
    }
}
