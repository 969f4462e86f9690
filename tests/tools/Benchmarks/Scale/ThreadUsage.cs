using System.Globalization;

namespace Cluster.Benchmarks.Scale;

/// <summary>What the threads of a process have used of processors since they began, by name (proc_pid_task(5)).</summary>
/// <param name="Threads">By name.</param>
/// <param name="Seconds">All of the process, threads that have ended among them.</param>
internal sealed record ThreadUsage(IReadOnlyDictionary<string, ThreadUsage.Share> Threads, double Seconds)
{
    private const double TicksPerSecond = 100; // USER_HZ, the unit of proc_pid_stat(5) on every architecture this runs on

    /// <summary>Threads of one name.</summary>
    /// <param name="Seconds">Processor time; exact to the nanosecond where the kernel keeps schedstat.</param>
    /// <param name="Waits">How often they gave the processor up to wait: they were woken as often.</param>
    public readonly record struct Share(double Seconds, long Waits)
    {
        /// <summary>Of two threads together.</summary>
        public static Share operator +(Share one, Share other) => new(one.Seconds + other.Seconds, one.Waits + other.Waits);

        /// <summary>Since an earlier look.</summary>
        public static Share operator -(Share later, Share earlier) => new(later.Seconds - earlier.Seconds, later.Waits - earlier.Waits);
    }

    /// <summary>Looks at a process.</summary>
    /// <exception cref="IOException">It does not run any more.</exception>
    public static ThreadUsage Read(int process)
    {
        Dictionary<string, Share> threads = [];
        foreach (string folder in Directory.EnumerateDirectories($"/proc/{process}/task"))
        {
            try
            {
                string name = File.ReadAllText(Path.Combine(folder, "comm")).Trim();
                threads[name] = threads.GetValueOrDefault(name) + new Share(SecondsOf(folder), WaitsOf(folder));
            }
            catch (IOException)
            {
                // The thread ended meanwhile.
            }
        }

        return new ThreadUsage(threads, WholeSeconds(process));
    }

    private static double SecondsOf(string folder) =>
        long.Parse(File.ReadAllText(Path.Combine(folder, "schedstat")).Split(' ')[0], CultureInfo.InvariantCulture) / 1e9;

    private static long WaitsOf(string folder)
    {
        const string Field = "voluntary_ctxt_switches:";
        return long.Parse(
            File.ReadLines(Path.Combine(folder, "status")).First(line => line.StartsWith(Field, StringComparison.Ordinal))[Field.Length..],
            CultureInfo.InvariantCulture);
    }

    /// <summary>The CPU time of a whole process.</summary>
    public static double WholeSeconds(int process)
    {
        // The second field is the name in parentheses, which may hold blanks; utime and stime are the 14th and 15th.
        string text = File.ReadAllText($"/proc/{process}/stat");
        string[] fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        return (long.Parse(fields[11], CultureInfo.InvariantCulture) + long.Parse(fields[12], CultureInfo.InvariantCulture)) / TicksPerSecond;
    }
}
