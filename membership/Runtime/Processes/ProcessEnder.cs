using Cluster.Client.Processes;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Processes;

/// <summary>
/// Ends processes that are at fault (L8), and keeps the reasons for the history. A signal is no evidence: what a process held
/// passes on only once its exit is seen (S3).
/// </summary>
internal sealed partial class ProcessEnder(ILogger logger, HungMarks? marks = null)
{
    /// <summary>From SIGTERM to SIGKILL.</summary>
    public const int GraceSeconds = 5;

    /// <summary>Long enough to free the memory of a large process.</summary>
    private const int FailedSeconds = 60;

    /// <summary>A mark that is not renewed for so long is withdrawn: its process reports again.</summary>
    private const int MarkSeconds = 2;

    private const int MaxNamed = 8;

    private readonly Lock _gate = new();
    private readonly Dictionary<ProcessIdentity, int> _seconds = [];
    private readonly Dictionary<ProcessIdentity, int> _marked = [];
    private readonly HashSet<ProcessIdentity> _refused = [];
    private readonly List<(MemberId Member, ProcessIdentity Process, string Text)> _notes = [];

    /// <summary>Signals a process, unless that was done.</summary>
    /// <param name="member">The member that it is, or whose holder it is. With none, only the log names it.</param>
    /// <param name="process">The process.</param>
    /// <param name="fault">What it did, as a clause without a subject.</param>
    /// <param name="asksFirst">Whether SIGTERM comes before SIGKILL.</param>
    /// <returns>False if the daemon may not signal it.</returns>
    public bool End(MemberId member, ProcessIdentity process, string fault, bool asksFirst)
    {
        // Also around the signal, so that the reason is there when the exit is reported.
        lock (_gate)
        {
            if (_seconds.ContainsKey(process) || process.HasEnded())
            {
                return true;
            }

            string name = $"process {process.Id} ({ProcessFacts.NameOf(process)})";
            if (ProcessFacts.RunsThisDaemon(process) || !(asksFirst ? process.TryTerminate() : process.TryKill()))
            {
                if (_refused.Add(process))
                {
                    LogRefused(logger, name, fault);
                }

                return false;
            }

            LogEnding(logger, name, fault);
            _seconds[process] = 0;
            if (member != MemberId.None)
            {
                _notes.Add((member, process, $"clusterd ended {name}, which {fault}"));
            }

            return true;
        }
    }

    /// <summary>Leaves the end of a hung lockd to its liveness probe. Call it each second while the hang lasts.</summary>
    public void Mark(MemberId member, ProcessIdentity process)
    {
        lock (_gate)
        {
            if (_marked.TryAdd(process, 0) && member != MemberId.None)
            {
                _notes.Add((member, process, $"clusterd found process {process.Id} ({ProcessFacts.NameOf(process)}) hung"));
            }

            _marked[process] = 0;
            marks?.Set(process);
        }
    }

    /// <summary>The machine has run for another second.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            _refused.RemoveWhere(process => process.HasEnded());
            foreach (ProcessIdentity marked in _marked.Keys.ToArray())
            {
                if (++_marked[marked] >= MarkSeconds)
                {
                    _marked.Remove(marked);
                    marks?.Clear(marked);
                    _notes.RemoveAll(note => note.Process == marked && !marked.HasEnded());
                }
            }

            foreach (ProcessIdentity process in _seconds.Keys.ToArray())
            {
                if (process.HasEnded())
                {
                    _seconds.Remove(process);
                }
                else if (++_seconds[process] == GraceSeconds && process.TryKill())
                {
                    LogKilled(logger, process.Id);
                }
            }
        }
    }

    /// <summary>Whether it has outlived SIGKILL, as in a write to a stalled disk.</summary>
    public bool HasFailed(ProcessIdentity process)
    {
        lock (_gate)
        {
            return _seconds.GetValueOrDefault(process) >= FailedSeconds;
        }
    }

    /// <summary>Names, once, the processes that were ended for a member, and a former controller; empty if none was.</summary>
    public string TakeNote(MemberId member, ProcessIdentity controller = default)
    {
        lock (_gate)
        {
            var taken = _notes.FindAll(note => note.Member == member || note.Process == controller);
            _notes.RemoveAll(taken.Contains);
            return string.Join("; ", taken.Take(MaxNamed).Select(note => note.Text));
        }
    }

    [LoggerMessage(1170, LogLevel.Warning, "Ending {Process}, which {Fault}")]
    private static partial void LogEnding(ILogger logger, string process, string fault);

    [LoggerMessage(1171, LogLevel.Warning, "Process {Id} has not exited; killed it")]
    private static partial void LogKilled(ILogger logger, int id);

    [LoggerMessage(1172, LogLevel.Warning, "clusterd may not signal {Process}, which {Fault}; end it yourself")]
    private static partial void LogRefused(ILogger logger, string process, string fault);
}
