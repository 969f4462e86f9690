namespace Cluster.Runtime.Metrics;

/// <summary>Knows whether a file system is full. It asks in the background, so a disk that hangs holds up no reader.</summary>
internal sealed class FreeSpaceWatch : IDisposable
{
    private const long MinFreeBytes = 64 << 20;

    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(2));
    private volatile bool _isFull;

    public bool IsFull => _isFull;

    /// <summary>A small file system is not full merely because it is small. One of unknown size is not full.</summary>
    public static bool LacksRoom((long Free, long Total) bytes) => bytes.Free < Math.Min(MinFreeBytes, bytes.Total / 20);

    /// <summary>Runs until it is disposed.</summary>
    public async Task RunAsync(Func<(long Free, long Total)> read)
    {
        while (await _timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            _isFull = LacksRoom(read());
        }
    }

    public void Dispose() => _timer.Dispose();
}
