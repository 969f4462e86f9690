using System.IO.MemoryMappedFiles;
using Cluster.Linux;
using Cluster.Locks.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The mapped file of a <see cref="GrantRecord"/>, which one lockd has open at a time. It is never synced.</summary>
internal sealed unsafe class GrantFile : IRecordMemory, IDisposable
{
    private static readonly byte[] Zeros = new byte[64 * 1024];

    private readonly FileStream _file;
    private readonly ILogger _logger;
    private MemoryMappedViewAccessor? _view;
    private void* _start;
    private int _length;

    /// <exception cref="IOException">It can't be opened or mapped, or another lockd has it open.</exception>
    public GrantFile(string path, ILogger logger)
    {
        _logger = logger;
        _file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        try
        {
            if (_file.Length > 0)
            {
                Map((int)Math.Min(_file.Length, int.MaxValue));
            }
        }
        catch
        {
            _file.Dispose();
            throw;
        }
    }

    public Span<byte> Bytes => new(_start, _length);

    public bool TryGrow(int length)
    {
        try
        {
            // Written in advance: a store to a page for which the file system has no room would kill the process.
            for (int at = _length; at < length; at += Zeros.Length)
            {
                RandomAccess.Write(_file.SafeFileHandle, Zeros.AsSpan(0, Math.Min(Zeros.Length, length - at)), at);
            }

            Map(length);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            ReplayLog.GrantsNotRecorded(_logger, _file.Name, e.Message);
            return false;
        }
    }

    // The mapping stays: nothing touches it beyond the length, and unmapping takes time for every page.
    public void Shrink(int length)
    {
        _length = length;
        BestEffort.Change(() => _file.SetLength(length));
    }

    public void Dispose()
    {
        _length = 0;
        Unmap();
        _file.Dispose();
    }

    private void Map(int length)
    {
        using MemoryMappedFile mapped = MemoryMappedFile.CreateFromFile(
            _file, mapName: null, capacity: 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
        MemoryMappedViewAccessor view = mapped.CreateViewAccessor(0, length);
        Unmap();
        (_view, _length) = (view, length);
        _start = (void*)view.SafeMemoryMappedViewHandle.DangerousGetHandle();
    }

    private void Unmap()
    {
        _view?.SafeMemoryMappedViewHandle.Dispose(); // First, or the view would wait for the disk.
        _view?.Dispose();
    }
}
