using System.Diagnostics;

namespace Cluster.Simulation.Cli;

/// <summary>Runs seeds, each in a world of its own, on several threads at once. A seed gives the same whichever thread runs it.</summary>
internal sealed class SeedPool(int jobs)
{
    private const int StackBytes = 16 * 1024 * 1024;
    private long _simulated;
    private int _done;
    private volatile bool _stop;

    /// <summary>Simulated nanoseconds, second runs included.</summary>
    public long Simulated => Interlocked.Read(ref _simulated);

    /// <summary>Seeds that were run.</summary>
    public int Done => Volatile.Read(ref _done);

    /// <summary>No seed is begun after this.</summary>
    public void Stop() => _stop = true;

    /// <summary>Runs <paramref name="run"/> for each seed and its index, until time is over or <see cref="Stop"/>.</summary>
    public void Run(IEnumerable<ulong> seeds, TimeSpan limit, Action<ulong, int> run)
    {
        long began = Stopwatch.GetTimestamp();
        Lock gate = new();
        using IEnumerator<(int Index, ulong Seed)> next = seeds.Index().GetEnumerator();
        Thread[] workers = new Thread[jobs];
        for (int i = 0; i < workers.Length; i++)
        {
            workers[i] = new Thread(Work, StackBytes);
            workers[i].Start();
        }

        foreach (Thread worker in workers)
        {
            worker.Join();
        }

        void Work()
        {
            while (!_stop && Stopwatch.GetElapsedTime(began) < limit && Take() is (int number, ulong seed))
            {
                run(seed, number);
                Interlocked.Increment(ref _done);
            }
        }

        (int, ulong)? Take()
        {
            lock (gate)
            {
                return next.MoveNext() ? next.Current : null;
            }
        }
    }

    /// <summary>Runs a seed once, or twice when that is asked for or something was broken; two runs have to agree.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="mutant">The mistake to make.</param>
    /// <param name="twice">Whether to run it twice in any case.</param>
    /// <param name="lines">How many lines of the trace to keep.</param>
    public SeedResult RunSeed(ulong seed, Mutant mutant, bool twice, int lines)
    {
        SeedResult result = SeedRun.Run(seed, mutant, lines);
        Interlocked.Add(ref _simulated, result.SimulatedNanoseconds);
        if (result.IsClean && !twice)
        {
            return result;
        }

        // The second run keeps the readable trace, which a violation is to be understood by.
        SeedResult again = SeedRun.Run(seed, mutant, result.IsClean ? lines : Math.Max(lines, Runner.TailLines));
        Interlocked.Add(ref _simulated, again.SimulatedNanoseconds);
        return again.Hash == result.Hash && again.Rule == result.Rule
            ? again
            : again with
            {
                Rule = "determinism",
                What = $"two runs of one seed differ: {result.Hash:x16} after {result.Step} steps, {again.Hash:x16} after {again.Step}",
            };
    }
}
