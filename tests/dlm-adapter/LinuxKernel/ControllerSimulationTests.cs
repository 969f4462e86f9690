using System.Globalization;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Tests.Simulation;

namespace Cluster.Locks.LinuxKernel.Tests;

[CpuBound]
public sealed class ControllerSimulationTests
{
    private const int MaxSeedsForMutant = 300;

    private static readonly string[] s_cases =
    [
        "mount", "unmount", "journal replayed", "failed and back in one recovery", "adoption", "adoption to leave",
        "unmount without a controller", "death within a step", "restart in AwaitsOnlineAnswer", "restart in AwaitsOfflineAnswer",
        "answer on a guess", "answer TimedOut", "answer Refused", "withdraw", "withdraw without a controller",
        "withdraw replayed by a new kernel", "withdraw replayed by an old kernel", "held for a withdraw",
        "release before its deadline",
    ];

    [Fact]
    public void Kernels_recover_only_on_evidence_and_no_mount_hangs() => RunSeeds(40, s_cases);

    [Tier(Tier.Full)]
    [Fact]
    public void Also_under_many_seeds() => RunSeeds(
        int.Parse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS") ?? "3000", CultureInfo.InvariantCulture),
        [
            .. s_cases, "left and back in one recovery", "restart in AwaitsRecovery", "restart in Freeing",
            "restart around a mount's answer, with stacks", "restart around a mount's answer, without stacks",
        ]);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(ControllerMutation.StartBeforeFencing), "S3")]
    [InlineData(nameof(ControllerMutation.CommsLeftInPlace), "journal")]
    [InlineData(nameof(ControllerMutation.ProcessExitAsEvidence), "S3")]
    [InlineData(nameof(ControllerMutation.StartBeforeBarrier), "barrier")]
    [InlineData(nameof(ControllerMutation.RejoinUnnoticed), "rejoin")]
    [InlineData(nameof(ControllerMutation.NoMountDeadline), "hang")]
    [InlineData(nameof(ControllerMutation.UnseenReleaseAsClean), "withdraw")]
    [InlineData(nameof(ControllerMutation.WithdrawDropped), "withdraw")]
    [InlineData(nameof(ControllerMutation.SharedCommsRemoved), "connection")]
    [InlineData(nameof(ControllerMutation.UnseenReleaseAsWithdraw), "stall")]
    [InlineData(nameof(ControllerMutation.ReleaseBeforePeersStop), "release")]
    public void A_mutant_is_caught(string mutation, string promise) => Assert.Contains(
        Enumerable.Range(1, MaxSeedsForMutant)
            .SelectMany(seed => KernelSimulation.Run(seed, Enum.Parse<ControllerMutation>(mutation)).Violations),
        violation => violation.StartsWith(promise, StringComparison.Ordinal));

    private static void RunSeeds(int seeds, string[] cases)
    {
        HashSet<string> seen = [];
        for (int seed = 1; seed <= seeds; seed++)
        {
            KernelChecker run = KernelSimulation.Run(seed);
            Assert.True(run.Violations.Count == 0, $"seed {seed}: {string.Join("; ", run.Violations)}");
            seen.UnionWith(run.Seen);
        }

        Assert.Empty(cases.Except(seen));
    }
}
