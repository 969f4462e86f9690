using Cluster.Runtime.Processes;

namespace Cluster.Runtime.Tests.Parts;

/// <summary>The end of a process with its last words. That it ends though nobody reads them is shown with a real daemon.</summary>
public sealed class FailStopTests
{
    [Fact]
    public void No_line_of_the_log_follows_the_sentence_however_long_the_exit_takes()
    {
        using StringWriter written = new();
        TextWriter error = TextWriter.Synchronized(written);
        Thread log = new(() => error.WriteLine("a line that was queued"));
        string? atExit = null;

        FailStop.End("it ends", error, Timeout.InfiniteTimeSpan, () =>
        {
            log.Start();
            log.Join(TimeSpan.FromMilliseconds(300));
            atExit = written.ToString();
        });

        log.Join();
        Assert.Equal("it ends\n", atExit);
    }

    [Fact]
    public void It_ends_though_the_sentence_meets_a_full_disk()
    {
        using FileStream full = new("/dev/full", FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        using StreamWriter error = new(full) { AutoFlush = true };
        bool hasEnded = false;

        FailStop.End("it ends", TextWriter.Synchronized(error), Timeout.InfiniteTimeSpan, () => hasEnded = true);

        Assert.True(hasEnded);
    }
}
