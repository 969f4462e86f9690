using Cluster.Linux;

namespace Cluster.Runtime.Processes;

/// <summary>Ends a process that can't be trusted any more (S7), with a sentence that says why.</summary>
internal static class FailStop
{
    /// <summary>EX_SOFTWARE of sysexits.h.</summary>
    private const int ExitCode = 70;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    /// <summary>Writes the last line of standard error and ends the process; without the line where it can't be written within a second.</summary>
    public static void End(string sentence) => End(sentence, Console.Error, s_patience, ExitAtOnce);

    /// <param name="sentence">Why the process ends.</param>
    /// <param name="error">Shared with the log, and made by <see cref="TextWriter.Synchronized"/>, as the console's writers are.</param>
    /// <param name="patience">How long writing may take.</param>
    /// <param name="exit">Ends the process.</param>
    internal static void End(string sentence, TextWriter error, TimeSpan patience, Action exit)
    {
        try
        {
            // A write to a pipe that nobody reads can't be called off.
            new Thread(ExitLater) { IsBackground = true, Name = "fail-stop" }.Start();

            // Such a writer locks itself. Held until the end, that keeps the log's thread from writing after the sentence.
            lock (error)
            {
                error.WriteLine(sentence);
                exit();
            }
        }
        catch (Exception trouble) when (trouble is IOException or UnauthorizedAccessException or OutOfMemoryException)
        {
            // Standard error may be closed, or a file on the very disk that is full.
            exit();
        }

        void ExitLater()
        {
            Thread.Sleep(patience);
            exit();
        }
    }

    /// <summary>No handler, finalizer or flush runs: after a broken invariant none of them can be trusted.</summary>
    private static void ExitAtOnce()
    {
        Libc._exit(ExitCode);
        Environment.FailFast("_exit returned");
    }
}
