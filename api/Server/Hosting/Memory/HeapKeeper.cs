namespace Cluster.Api.Server.Hosting.Memory;

/// <summary>Has the garbage collector do what the <see cref="HeapPlan"/> says.</summary>
internal static class HeapKeeper
{
    /// <summary>Gives back what the start needed before it returns, and runs until it is stopped.</summary>
    public static async Task RunAsync(CancellationToken stop)
    {
        HeapPlan plan = new();
        using PeriodicTimer timer = new(HeapPlan.Period);
        await using CancellationTokenRegistration ending = stop.Register(timer.Dispose);
        Do(HeapChore.Shrink);
        do
        {
            GCMemoryInfo last = GC.GetGCMemoryInfo();
            Do(plan.Next(GC.GetTotalAllocatedBytes(), last.TotalCommittedBytes, last.HeapSizeBytes - last.FragmentedBytes));
        }
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false));
    }

    private static void Do(HeapChore chore)
    {
        switch (chore)
        {
            case HeapChore.CollectYoung:
                GC.Collect(0);
                break;
            case HeapChore.CollectAll:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
                break;
            case HeapChore.Shrink:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                break;
        }
    }
}
