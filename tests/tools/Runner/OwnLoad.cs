using System.Globalization;

namespace Cluster.Tests.Runner;

/// <summary>How many threads of the runner's descendants run or wait for a CPU, on average.</summary>
/// <remarks>The machine's load average lags by a minute, and in a container it is that of the host.</remarks>
/// <param name="All">All of them.</param>
/// <param name="AtOwnPriority">Without those that give way to the others.</param>
internal readonly record struct OwnLoad(double All, double AtOwnPriority)
{
    private const int Samples = 4;

    // Fields of /proc/PID/stat, counted from the one after the name; see proc(5).
    private const int State = 0;
    private const int Parent = 1;
    private const int Nice = 16;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Takes a second.</summary>
    public static async Task<OwnLoad> MeasureAsync()
    {
        int own = NiceOf(Read("/proc/self")!);
        List<int> runnable = [];
        string[] processes = [];
        for (int sample = 0; sample < Samples; sample++)
        {
            await Task.Delay(s_interval);
            processes = sample == 0 ? Descendants() : processes;
            runnable.AddRange(processes.SelectMany(process => Folders($"{process}/task")).Select(Read).OfType<string[]>()
                .Where(thread => thread[State] == "R").Select(NiceOf));
        }

        return new OwnLoad((double)runnable.Count / Samples, (double)runnable.Count(nice => nice <= own) / Samples);
    }

    private static string[] Descendants()
    {
        ILookup<string, string> children = Folders("/proc").ToLookup(folder => $"/proc/{Read(folder)?[Parent]}");
        List<string> found = [$"/proc/{Environment.ProcessId}"];
        for (int at = 0; at < found.Count; at++)
        {
            found.AddRange([.. children[found[at]].Except(found)]);
        }

        return [.. found.Skip(1)];
    }

    private static int NiceOf(string[] stat) => int.Parse(stat[Nice], CultureInfo.InvariantCulture);

    private static IEnumerable<string> Folders(string parent) =>
        UnlessGone(() => Directory.GetDirectories(parent))?.Where(folder => char.IsAsciiDigit(folder[^1])) ?? [];

    private static string[]? Read(string folder) =>
        UnlessGone(() => File.ReadAllText($"{folder}/stat").Split(") ")[^1].Split(' ')) is { Length: > Nice } stat ? stat : null;

    private static string[]? UnlessGone(Func<string[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
