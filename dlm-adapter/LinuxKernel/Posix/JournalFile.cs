using System.IO.MemoryMappedFiles;
using Cluster.Linux;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>A mapped file under /run. It is never synced: a machine that loses it has lost its locks too.</summary>
internal sealed unsafe class JournalFile : IJournalMemory, IDisposable
{
    private const int MinFreeSlots = 16_384;

    private MemoryMappedViewAccessor? _view;

    /// <summary>Maps the file if it exists.</summary>
    public JournalFile(string path)
    {
        Path = path;
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        if (File.Exists(path))
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            _view = Map(file);
        }
    }

    public string Path { get; }

    /// <summary>Why the last <see cref="TryReplace"/> failed.</summary>
    public string? Error { get; private set; }

    public Span<JournalEntry> Slots => SlotsOf(_view);

    public bool TryReplace(ReadOnlySpan<JournalEntry> entries)
    {
        long bytes = ((long)entries.Length + Math.Max(entries.Length, MinFreeSlots)) * sizeof(JournalEntry);
        MemoryMappedViewAccessor? other = null;
        try
        {
            // Allocated in advance: a store to a page for which the file system has no room would kill the process.
            using FileStream file = new(AtomicFile.DraftOf(Path), new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.ReadWrite,
                Share = FileShare.ReadWrite,
                PreallocationSize = bytes,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            file.SetLength(bytes);
            other = Map(file);
            entries.CopyTo(SlotsOf(other));
            AtomicFile.Commit(file.Name, Path, Durability.Unsynced);
            (_view, other) = (other, _view);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Error = e.Message;
            return false;
        }
        finally
        {
            other?.Dispose();
        }
    }

    public void Dispose()
    {
        _view?.Dispose();
        _view = null;
    }

    private static MemoryMappedViewAccessor Map(FileStream file)
    {
        using MemoryMappedFile mapped = MemoryMappedFile.CreateFromFile(
            file, mapName: null, capacity: 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
        return mapped.CreateViewAccessor();
    }

    private static Span<JournalEntry> SlotsOf(MemoryMappedViewAccessor? view) => view is null
        ? default
        : new((void*)view.SafeMemoryMappedViewHandle.DangerousGetHandle(), (int)(view.Capacity / sizeof(JournalEntry)));
}
