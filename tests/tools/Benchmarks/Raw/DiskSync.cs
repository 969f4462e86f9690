using System.Diagnostics;
using Cluster.ConsensusNode.Load;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Raw;

/// <summary>
/// What the disk alone costs: one write and one fdatasync at a time, behind each other in a file that was filled with zeros and
/// synced before, as the write-ahead log's segments are.
/// </summary>
internal static class DiskSync
{
    private const int FileBytes = 64 * 1024 * 1024;
    private const int Voters = 3;

    /// <summary>Writes and syncs blocks until the time is over.</summary>
    /// <param name="folder">On the disk to measure.</param>
    /// <param name="blockBytes">Bytes of one write.</param>
    /// <param name="duration">How long.</param>
    /// <returns>Latencies, and syncs a second.</returns>
    public static (LatencyHistogram Latency, double PerSecond) Measure(string folder, int blockBytes, TimeSpan duration)
    {
        string path = Path.Combine(folder, "raw-sync");
        LatencyHistogram latency = new();
        byte[] block = new byte[blockBytes];
        Random.Shared.NextBytes(block);
        long began;
        using (SafeFileHandle file = Zeros(path))
        {
            long offset = 0;
            began = Stopwatch.GetTimestamp();
            while (Stopwatch.GetElapsedTime(began) < duration)
            {
                long start = Stopwatch.GetTimestamp();
                RandomAccess.Write(file, block, offset);
                NativeMethods.SyncData(file);
                latency.Record(Stopwatch.GetElapsedTime(start).Ticks * 100);
                offset = offset + (2 * blockBytes) > FileBytes ? 0 : offset + blockBytes;
            }
        }

        double perSecond = latency.Count / Stopwatch.GetElapsedTime(began).TotalSeconds;
        File.Delete(path);
        return (latency, perSecond);
    }

    /// <summary>Writes and syncs a block in each of three files, all begun at once, until the time is over.</summary>
    /// <param name="folder">On the disk to measure.</param>
    /// <param name="blockBytes">Bytes of one write.</param>
    /// <param name="duration">How long.</param>
    /// <returns>From the common beginning until two of the three were on disk.</returns>
    public static LatencyHistogram MeasureTwoOfThree(string folder, int blockBytes, TimeSpan duration)
    {
        LatencyHistogram latency = new();
        long[] ended = new long[Voters];
        long start = 0;
        long began = 0;
        bool isOver = false;
        using Barrier together = new(Voters, barrier =>
        {
            if (barrier.CurrentPhaseNumber == 0)
            {
                // All files are there.
                began = Stopwatch.GetTimestamp();
            }
            else
            {
                latency.Record(Stopwatch.GetElapsedTime(start, ended.Order().ElementAt(1)).Ticks * 100);
                isOver = Stopwatch.GetElapsedTime(began) >= duration;
            }

            start = Stopwatch.GetTimestamp();
        });
        Thread[] writers = [.. Enumerable.Range(0, Voters).Select(voter => new Thread(() => Write(voter)))];
        Array.ForEach(writers, writer => writer.Start());
        Array.ForEach(writers, writer => writer.Join());
        return latency;

        void Write(int voter)
        {
            string path = Path.Combine(folder, $"raw-sync-{voter}");
            byte[] block = new byte[blockBytes];
            Random.Shared.NextBytes(block);
            using (SafeFileHandle file = Zeros(path))
            {
                for (long offset = 0; ; offset = (offset + blockBytes) % (FileBytes - blockBytes))
                {
                    together.SignalAndWait();
                    if (isOver)
                    {
                        break;
                    }

                    RandomAccess.Write(file, block, offset);
                    NativeMethods.SyncData(file);
                    ended[voter] = Stopwatch.GetTimestamp();
                }
            }

            File.Delete(path);
        }
    }

    private static SafeFileHandle Zeros(string path)
    {
        SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite);
        RandomAccess.Write(file, new byte[FileBytes], 0);
        NativeMethods.SyncData(file);
        return file;
    }
}
