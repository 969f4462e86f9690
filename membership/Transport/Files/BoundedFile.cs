using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster;

/// <summary>
/// The reader of every file that an operator names or can replace. It never reads beyond a <see cref="FileLimit"/>, never
/// waits for a pipe without a writer, and never opens a device, which may have effects: opening a watchdog arms it.
/// </summary>
/// <remarks>
/// Every method throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> with a sentence that names the
/// path. The plug-in contract imports no project, so it compiles this folder as internal types of its own.
/// </remarks>
#if LINKED_FILE_READER
internal static partial class BoundedFile
#else
public static partial class BoundedFile
#endif
{
    private const int CurrentFolder = -100; // AT_FDCWD
    private const int EmptyPath = 0x1000; // AT_EMPTY_PATH
    private const uint BasicStats = 0x7ff; // STATX_BASIC_STATS
    private const int ReadWithoutWaiting = 0x800 | 0x100 | 0x80000; // O_RDONLY, O_NONBLOCK, O_NOCTTY, O_CLOEXEC
    private const int TypeMask = 0xf000; // S_IFMT, inode(7)
    private const int Pipe = 0x1000;
    private const int Folder = 0x4000;
    private const int Regular = 0x8000;
    private const int Socket = 0xc000;
    private const int Interrupted = 4; // EINTR
    private const int WouldBlock = 11; // EAGAIN

    /// <summary>The text of a file in UTF-8, UTF-16 or UTF-32, without a byte order mark.</summary>
    public static string ReadText(string path, FileLimit limit) => ReadText(path, limit, out _);

    /// <summary>The text, and the permissions of the very file that it came from.</summary>
    public static string ReadText(string path, FileLimit limit, out UnixFileMode permissions)
    {
        using SafeFileHandle file = OpenChecked(path, limit, out int mode);
        permissions = (UnixFileMode)(mode & ~TypeMask);
        using MemoryStream bytes = ReadToEnd(file, path, limit);
        if (bytes.Length == 0 && (mode & TypeMask) == Pipe)
        {
            throw new IOException($"'{path}' is a pipe that no process has written to.");
        }

        // Without a mark, the zero bytes of the first character show the encoding (YAML 1.2, section 5.2).
        Encoding encoding = bytes.GetBuffer().AsSpan(0, (int)bytes.Length) switch
        {
            [0, 0, 0, > 0, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: false),
            [> 0, 0, 0, 0, ..] => Encoding.UTF32,
            [0, > 0, 0, > 0, ..] => Encoding.BigEndianUnicode,
            [> 0, 0, > 0, 0, ..] => Encoding.Unicode,
            _ => Encoding.UTF8,
        };
        bytes.Position = 0;
        using var reader = new StreamReader(bytes, encoding, detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    /// <summary>The lines of the text, without their ends.</summary>
    public static string[] ReadLines(string path, FileLimit limit)
    {
        string[] lines = ReadText(path, limit).Split(["\r\n", "\n", "\r"], StringSplitOptions.None);
        return lines[^1].Length == 0 ? lines[..^1] : lines;
    }

    /// <summary>Opens a regular file that is within the limit, for a caller that reads it in parts.</summary>
    public static FileStream Open(string path, FileLimit limit) =>
        new(OpenChecked(path, limit with { AllowsPipe = false }, out _), FileAccess.Read);

    private static SafeFileHandle OpenChecked(string path, FileLimit limit, out int mode)
    {
        if (path.Contains('\0', StringComparison.Ordinal))
        {
            throw new IOException("The path contains a NUL character.");
        }

        _ = Check(CurrentFolder, path, path, limit);
        int descriptor = OpenFile(path, ReadWithoutWaiting);
        if (descriptor < 0)
        {
            throw LastError(path);
        }

        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        try
        {
            // Again, because the name may lead to another file by now.
            mode = Check(descriptor, "", path, limit);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <returns>The file's type and permissions.</returns>
    private static int Check(int descriptor, string name, string path, FileLimit limit)
    {
        Span<byte> stat = stackalloc byte[256];
        if (Statx(descriptor, name, descriptor == CurrentFolder ? 0 : EmptyPath, BasicStats, stat) != 0)
        {
            throw LastError(path);
        }

        int mode = BinaryPrimitives.ReadUInt16LittleEndian(stat[28..]); // stx_mode, statx(2)
        long size = BinaryPrimitives.ReadInt64LittleEndian(stat[40..]); // stx_size
        return (mode & TypeMask) switch
        {
            Regular => size <= limit.MaxBytes ? mode : throw TooLarge(path, limit),
            Pipe => limit.AllowsPipe ? mode : throw new IOException($"'{path}' is a pipe, not a regular file."),
            Folder => throw new IOException($"'{path}' is a folder, not a file."),
            Socket => throw new IOException($"'{path}' is a socket, not a regular file."),
            _ => throw new IOException($"'{path}' is a device, not a regular file."),
        };
    }

    /// <summary>Counts what it reads: a pipe has no size, and a file may grow.</summary>
    private static MemoryStream ReadToEnd(SafeFileHandle file, string path, FileLimit limit)
    {
        var bytes = new MemoryStream();
        Span<byte> step = stackalloc byte[8192];
        int descriptor = (int)file.DangerousGetHandle();
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            int count = (int)Read(descriptor, step, step.Length);
            if (count == 0)
            {
                return bytes;
            }

            if (count > 0)
            {
                bytes.Write(bytes.Length + count <= limit.MaxBytes ? step[..count] : throw TooLarge(path, limit));
                continue;
            }

            if (Marshal.GetLastPInvokeError() is not (WouldBlock or Interrupted))
            {
                throw LastError(path);
            }

            if (Stopwatch.GetElapsedTime(started) > limit.PipeTimeout)
            {
                throw new IOException($"'{path}' is a pipe whose writer did not finish in {limit.PipeTimeout.TotalSeconds} s.");
            }

            Thread.Sleep(5);
        }
    }

    private static IOException TooLarge(string path, FileLimit limit) =>
        new($"'{path}' is too large: the limit for {limit.What} is {limit.Size}.");

    private static Exception LastError(string path)
    {
        int error = Marshal.GetLastPInvokeError();
        string message = $"'{path}': {Marshal.GetPInvokeErrorMessage(error)}.";
        bool hasTilde = path.StartsWith('~') || path.Contains("/~", StringComparison.Ordinal);
        return error switch
        {
            2 or 20 => new FileNotFoundException(hasTilde ? $"{message} Only a shell expands '~'." : message), // ENOENT, ENOTDIR
            1 or 13 => new UnauthorizedAccessException(message), // EPERM, EACCES
            _ => new IOException(message),
        };
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int folder, string path, int flags, uint mask, Span<byte> buffer);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(int descriptor, Span<byte> buffer, nint count);
}
