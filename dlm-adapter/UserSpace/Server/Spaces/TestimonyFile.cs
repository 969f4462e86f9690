using Cluster.Linux;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A lock space's testimonies, in a file beside the socket that exists while the lock space waits for fencing.</summary>
internal sealed partial class TestimonyFile(string socketPath, string space, ILogger logger) : ITestimonyStore
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);
    private static readonly TaskScheduler s_writer = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

    private readonly string _path = new SocketFiles(socketPath).PathOf(SpaceFile.Testimony, space);
    private Testimony[]? _unwritten;
    private volatile Task _written = Task.CompletedTask;

    /// <summary>Runs the writes in order. All files share one, so a slow disk blocks only one thread.</summary>
    public TaskScheduler Writer { get; init; } = s_writer;

    public bool Exists => File.Exists(_path);

    /// <summary>Joins the lock spaces whose other members need a former lockd's testimony, even if no client returns.</summary>
    public static Task DeliverAllAsync(string socketPath, ServedSpaces spaces, ILogger logger, CancellationToken stop) =>
        Task.WhenAll(spaces.Marked.Select(name => new TestimonyFile(socketPath, name, logger).DeliverAsync(spaces, stop)));

    public void LoadInto(LockSpaceCore core) => DeleteUnless(() =>
    {
        if (File.Exists(_path))
        {
            core.LoadTestimonies(File.ReadAllBytes(_path));
        }
    });

    public void Save(Testimony[] testimonies)
    {
        if (Interlocked.Exchange(ref _unwritten, testimonies) is null)
        {
            _written = Task.Factory.StartNew(WriteNewest, CancellationToken.None, TaskCreationOptions.None, Writer);
        }
    }

    public async Task FlushAsync() =>
        await _written.WaitAsync(FlushTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void WriteNewest() => DeleteUnless(() =>
    {
        Testimony[] testimonies = Interlocked.Exchange(ref _unwritten, null)!;
        if (testimonies.Length == 0)
        {
            File.Delete(_path);
            return;
        }

        string draft = AtomicFile.DraftOf(_path);
        using (FileStream file = SocketFiles.CreatePrivate(draft))
        {
            foreach (byte[] piece in TestimonyCodec.EncodeInPieces(testimonies))
            {
                if (Volatile.Read(ref _unwritten) is [])
                {
                    File.Delete(draft); // The node is fenced, and the recovery needs the CPU.
                    return;
                }

                file.Write(piece);
            }
        }

        AtomicFile.Commit(draft, _path, Durability.Unsynced);
    });

    private async Task DeliverAsync(ServedSpaces spaces, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && File.Exists(_path) && !spaces.IsDraining)
        {
            using SpaceUse use = await spaces.UseAsync(space, stop, isReplay: true).ConfigureAwait(false);
            if (!use.MayRetry)
            {
                return;
            }

            await Task.Delay(RetryPause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void DeleteUnless(Action succeeds)
    {
        try
        {
            succeeds();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LockMessageFormatException)
        {
            LogFailed(_path, e.Message);
            BestEffort.Change(() => File.Delete(_path));
            BestEffort.Change(() => File.Delete(AtomicFile.DraftOf(_path)));
        }
    }

    [LoggerMessage(
        EventId = 4470,
        Level = LogLevel.Warning,
        Message = "Can't use {Path}: {Problem}. After a restart of lockd, more resources wait until down nodes are fenced")]
    private partial void LogFailed(string path, string problem);
}
