namespace Cluster.Fencing.PoisonPill.Tests;

/// <summary>A shared device in memory, with what goes wrong with real ones.</summary>
internal sealed class FakeDisk(string path, int blocks = 40)
{
    private readonly Lock _gate = new();
    private readonly object _turn = new();
    private bool _hangs;
    private byte[] _bytes = new byte[blocks * DiskLayout.BlockBytes];

    public string Path => path;

    /// <summary>It is away: nothing can be read or written.</summary>
    public bool IsLost { get; set; }

    /// <summary>What is written is acknowledged and forgotten.</summary>
    public bool ForgetsWrites { get; set; }

    /// <summary>How many more writes go through before the writer is cut off in the middle of one; null for all.</summary>
    public int? WritesLeft { get; set; }

    /// <summary>Runs just before a write, as whatever may happen while the writer is stopped there.</summary>
    public Action? BeforeWrite { get; set; }

    /// <summary>Writes so far.</summary>
    public int Writes { get; private set; }

    /// <summary>Who tries to read or write waits until this is false again.</summary>
    public bool Hangs
    {
        get => Volatile.Read(ref _hangs);
        set
        {
            lock (_turn)
            {
                _hangs = value;
                Monitor.PulseAll(_turn);
            }
        }
    }

    public IBlockDevice Open() => IsLost ? throw new IOException($"{path} can't be opened: no such device") : new Handle(this);

    /// <summary>What stands on it now.</summary>
    public byte[] Snapshot()
    {
        lock (_gate)
        {
            return [.. _bytes];
        }
    }

    /// <summary>It is as it was then: a mirror that was away comes back.</summary>
    public void Restore(byte[] snapshot)
    {
        lock (_gate)
        {
            _bytes = [.. snapshot];
        }
    }

    /// <summary>Turns a bit.</summary>
    public void Rot(long block)
    {
        lock (_gate)
        {
            _bytes[(block * DiskLayout.BlockBytes) + 40] ^= 4;
        }
    }

    private void Read(long block, Span<byte> target)
    {
        AwaitTurn();
        lock (_gate)
        {
            Check();
            _bytes.AsSpan((int)block * DiskLayout.BlockBytes, target.Length).CopyTo(target);
        }
    }

    private void Write(long block, ReadOnlySpan<byte> source)
    {
        BeforeWrite?.Invoke();
        AwaitTurn();
        lock (_gate)
        {
            Check();
            if (ForgetsWrites)
            {
                return;
            }

            if (WritesLeft == 0)
            {
                // The sectors before the cut are new, the rest is old.
                IsLost = true;
                source[..1536].CopyTo(_bytes.AsSpan((int)block * DiskLayout.BlockBytes));
                throw new IOException($"{path}: the writer was cut off");
            }

            WritesLeft--;
            Writes++;
            source.CopyTo(_bytes.AsSpan((int)block * DiskLayout.BlockBytes));
        }
    }

    private void AwaitTurn()
    {
        lock (_turn)
        {
            while (_hangs)
            {
                Monitor.Wait(_turn);
            }
        }
    }

    private void Check()
    {
        if (IsLost)
        {
            throw new IOException($"{path}: input/output error");
        }
    }

    private sealed class Handle(FakeDisk disk) : IBlockDevice
    {
        public string Path => disk.Path;

        public long Blocks => disk._bytes.Length / DiskLayout.BlockBytes;

        public void Read(long block, Span<byte> target) => disk.Read(block, target);

        public void Write(long block, ReadOnlySpan<byte> source) => disk.Write(block, source);

        public void Dispose()
        {
        }
    }
}
