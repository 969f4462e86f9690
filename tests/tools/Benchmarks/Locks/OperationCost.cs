using System.Diagnostics;

namespace Cluster.Benchmarks.Locks;

/// <summary>What one operation costs that is repeated on one thread.</summary>
/// <param name="Ns">Nanoseconds: the median of batches.</param>
/// <param name="Bytes">Managed bytes allocated.</param>
internal sealed record OperationCost(double Ns, double Bytes)
{
    private const int Batch = 1000;
    private static readonly TimeSpan s_warmUp = TimeSpan.FromMilliseconds(500);

    /// <summary>Repeats work for so long on this thread, after it was compiled in full.</summary>
    /// <param name="duration">How long.</param>
    /// <param name="work">Does the operation so many times; may return a task, which must be complete by then.</param>
    public static OperationCost Measure(TimeSpan duration, Func<int, Task> work)
    {
        Repeat(s_warmUp, work, null);
        List<double> batches = new(1 << 20);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Repeat(duration, work, batches);
        double bytes = (double)(GC.GetAllocatedBytesForCurrentThread() - before) / Batch / batches.Count;
        batches.Sort();
        return new OperationCost(Math.Round(batches[batches.Count / 2], 1), Math.Round(bytes, 1));
    }

    private static void Repeat(TimeSpan duration, Func<int, Task> work, List<double>? batches)
    {
        long began = Stopwatch.GetTimestamp();
        for (long start = began; Stopwatch.GetElapsedTime(began, start) < duration;)
        {
            if (!work(Batch).IsCompletedSuccessfully)
            {
                throw new InvalidOperationException("an operation on the local master did not end at once");
            }

            long end = Stopwatch.GetTimestamp();
            batches?.Add(Stopwatch.GetElapsedTime(start, end).TotalNanoseconds / Batch);
            start = end;
        }
    }
}
