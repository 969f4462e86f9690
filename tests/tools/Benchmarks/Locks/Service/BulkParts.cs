using System.Diagnostics;
using System.Globalization;
using Cluster.Locks;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>What a process with very many locks costs its lockd, and another client of that lockd.</summary>
internal static class BulkParts
{
    public const string Command = "lock-holder";

    private const double WaitMs = 50;
    private const int Samples = 64;

    /// <summary>The holder's process: it keeps its locks until its input ends.</summary>
    public static async Task<int> HoldAsync(string socket, string count)
    {
        await using LockdClient client = await LockdClient.ConnectAsync(socket, LocalCluster.UserSpaceSpace);
        foreach (int[] batch in Enumerable.Range(0, int.Parse(count, CultureInfo.InvariantCulture)).Chunk(1000))
        {
            await Task.WhenAll(batch.Select(number => client.LockAsync($"bulk-{number}", LockMode.EX).AsTask()));
        }

        Console.WriteLine("ready");
        _ = await Task.Run(() => Console.ReadLine()); // This thread may be the one that reads from lockd.
        return 0;
    }

    public static async IAsyncEnumerable<Figure> JoinAsync(LocksOptions options, LockdRig rig)
    {
        using Child holder = await StartHolderAsync(options, rig);
        string what = $"longest wait beside {options.Resources} locks when an empty member";
        yield return new("join", $"{what} leaves", await LongestWaitAsync(options, rig, rig.StopLastAsync), "ms", WaitMs);
        yield return new("join", $"{what} joins", await LongestWaitAsync(options, rig, rig.StartAsync), "ms", WaitMs);
    }

    public static async IAsyncEnumerable<Figure> ExitAsync(LocksOptions options, LockdRig rig)
    {
        using Child holder = await StartHolderAsync(options, rig);
        double exit = await LongestWaitAsync(options, rig, async () =>
        {
            await holder.StopAsync();

            // The order of the releases is lockd's choice, so it asks for names from all over.
            for (long part = 0; part <= Samples; part++)
            {
                await ServiceParts.TimeAsync(rig.Clients[1], $"bulk-{(options.Resources - 1) * part / Samples}");
            }
        });
        yield return new("exit", $"longest wait when a holder of {options.Resources} locks exits", exit, "ms", WaitMs);
        double expiry = await LongestWaitAsync(options, rig, () => Task.Delay(options.Quick ? 0 : 40_000));
        yield return new("exit", "longest wait while its names expire", expiry, "ms", WaitMs);
    }

    public static async IAsyncEnumerable<Figure> ResidentAsync(LocksOptions options, LockdRig rig)
    {
        using Child holder = await StartHolderAsync(options, rig);
        yield return new("resident", $"lockd with {options.Resources} locks", Megabytes(rig), "MB", 450);
        await holder.StopAsync();
        double most = 0;
        for (int sample = 0; sample < (options.Quick ? 2 : 600); sample++)
        {
            most = Math.Max(most, Megabytes(rig));
            await Task.Delay(100);
        }

        yield return new("resident", "the most after their holder's exit", most, "MB", 450);
        yield return new("resident", "lockd a minute after their release", Megabytes(rig), "MB", 150);
    }

    // The files beside its socket are in /run, which is memory. They count whole, and not again as mapped pages. The total
    // is not a sum over smaps, which lists pages twice when their mappings are merged during the reading.
    private static double Megabytes(LockdRig rig)
    {
        long bytes = new FileInfo(rig.Socket).Directory!.GetFiles($"{Path.GetFileName(rig.Socket)}?*").Sum(file => file.Length);
        bool isCounted = false;
        foreach (string line in File.ReadLines($"/proc/{rig.First.Id}/smaps"))
        {
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (!words[0].EndsWith(':'))
            {
                isCounted = words[^1].StartsWith(rig.Socket, StringComparison.Ordinal);
            }
            else if (words[0] == "Rss:" && isCounted)
            {
                bytes -= 1024 * long.Parse(words[1], CultureInfo.InvariantCulture);
            }
        }

        return (bytes / 1e6) + rig.First.ReadUsage().Megabytes;
    }

    private static Task<Child> StartHolderAsync(LocksOptions options, LockdRig rig) =>
        Child.StartAsync(Environment.ProcessPath!, Command, rig.Socket, $"{options.Resources}");

    private static async Task<double> LongestWaitAsync(LocksOptions options, LockdRig rig, Func<Task> change)
    {
        LockdClient bystander = rig.Clients[0];
        await ServiceParts.TimeAsync(bystander, $"bystander-{Stopwatch.GetTimestamp()}");
        Task changing = Task.Run(async () =>
        {
            await change();
            await Task.Delay(options.Each);
        });
        double longest = 0;
        do
        {
            longest = Math.Max(longest, await ServiceParts.TimeAsync(bystander, $"bystander-{Stopwatch.GetTimestamp()}"));
            await Task.Delay(1);
        }
        while (!changing.IsCompleted);

        await changing;
        return longest;
    }
}
