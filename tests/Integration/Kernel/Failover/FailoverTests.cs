using Cluster.Kernel.Tests;

// A suite of its own, with its own time limit.
namespace Cluster.Kernel.Failover.Tests;

/// <summary>GFS2 and OCFS2 side by side, through failovers under write load.</summary>
[Tier(Tier.Full)]
public class FailoverTests
{
    public static TheoryData<string> Kernels => [.. KernelSettings.Kernels];

    [Theory]
    [MemberData(nameof(Kernels))]
    public async Task Synced_files_stay_counters_are_exact_and_fsck_is_clean(string kernel)
    {
        List<Fault> faults = Plan(KernelSettings.Failovers);
        await using RunningGuests running = await RunningGuests.StartAsync([kernel, kernel, kernel]);
        await running.WithLogsAsync(async () =>
        {
            FailoverRun run = new(running);
            foreach ((int round, Fault fault) in faults.Index())
            {
                await run.FailAsync(fault, toLeader: round % 2 == 0);
            }

            await run.FinishAsync();
        });
    }

    /// <summary>Four failovers cover every kind of fault; with ten, each single one hits a leader and a follower.</summary>
    private static List<Fault> Plan(int failovers)
    {
        Fault[] singles = [Fault.Partition, Fault.Hang, Fault.Kill];
        int count = failovers < 4 ? failovers : failovers - 2;
        List<Fault> plan = [.. Enumerable.Range(0, count).Select(round => singles[round % 3])];
        if (failovers >= 4)
        {
            plan.Insert(Math.Min(plan.Count, 6), Fault.KillDuringRecovery);
        }

        return plan;
    }
}
