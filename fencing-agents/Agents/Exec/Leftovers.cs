using System.Globalization;
using System.Text;
using Cluster.Linux;

namespace Cluster.Fencing.Exec;

/// <summary>
/// Finds and kills what an agent started and left running. Each run has a mark of its own in its environment, which every child
/// inherits: children are found though their parent is gone and though they made themselves a session of their own. The agent's own
/// session is looked for too. Out of reach is only what left both behind: what clears its environment, or becomes another user's whose
/// environment this service may not read, and makes itself a session of its own.
/// </summary>
internal sealed class Leftovers
{
    private const string Name = "CLUSTER_FENCE_RUN";
    private const int MostSweeps = 12;
    private const int KernelThreadParent = 2;

    private static readonly TimeSpan PauseForUndecided = TimeSpan.FromMilliseconds(2);

    private readonly byte[] _mark;

    public Leftovers()
        : this(Guid.NewGuid().ToString("N"))
    {
    }

    private Leftovers(string run)
    {
        Mark = new KeyValuePair<string, string>(Name, run);
        _mark = Encoding.ASCII.GetBytes($"{Mark.Key}={Mark.Value}");
    }

    /// <summary>What the run's environment must hold.</summary>
    public KeyValuePair<string, string> Mark { get; }

    /// <summary>What this very process has started, which was given a mark itself.</summary>
    public static Leftovers OfThisProcess() => new(Environment.GetEnvironmentVariable(Name) ?? Guid.NewGuid().ToString("N"));

    /// <summary>Kills everything that carries the mark, again until nothing does; returns how many processes that were.</summary>
    /// <param name="leader">The agent's own process, which has ended or been killed.</param>
    public async Task<int> KillAsync(int leader)
    {
        var killed = new HashSet<int>();
        for (var sweep = 0; sweep < MostSweeps; sweep++)
        {
            var undecided = Find(leader, out var found);
            found.RemoveAll(process => !killed.Add(process));
            foreach (var process in found)
            {
                _ = Libc.kill(process, Libc.SIGKILL);
            }

            if (found.Count > 0)
            {
                continue; // One of them may have started another one meanwhile.
            }

            if (!undecided)
            {
                break;
            }

            await Task.Delay(PauseForUndecided).ConfigureAwait(false);
        }

        return killed.Count;
    }

    /// <summary>
    /// Finds what carries the mark or is of the agent's session. True when a younger process than the leader shows no environment at all: that is so while it
    /// exchanges its program for another one.
    /// </summary>
    private bool Find(int leader, out List<int> found)
    {
        found = [];
        var undecided = false;
        if (!Directory.Exists("/proc/self"))
        {
            return undecided;
        }

        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder.AsSpan()), NumberStyles.None, CultureInfo.InvariantCulture, out var process)
                || process == Environment.ProcessId)
            {
                continue;
            }

            var environment = Environ(folder);
            if (environment.AsSpan().IndexOf(_mark) >= 0)
            {
                found.Add(process);
            }
            else if (process > leader && ProcessStat.TryRead(folder) is { State: not ('Z' or 'X') } stat)
            {
                // The agent's session bears the number of its leader for as long as anything is left of it.
                if (ChildProcess.CanStartSessions && stat.Session == leader)
                {
                    found.Add(process);
                }

                // A thread of the kernel never has an environment.
                undecided |= environment is [] && stat.Parent is not (KernelThreadParent or 0);
            }
        }

        return undecided;
    }

    // Null for one that is gone or another user's.
    private static byte[]? Environ(string folder) => BestEffort.Read(() => File.ReadAllBytes(Path.Combine(folder, "environ")));
}
