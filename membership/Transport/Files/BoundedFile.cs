using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Cluster.Linux;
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
internal static class BoundedFile
#else
public static class BoundedFile
#endif
{
    /// <summary>The text of a file in UTF-8, UTF-16 or UTF-32, without a byte order mark.</summary>
    public static string ReadText(string path, FileLimit limit) => ReadText(path, limit, out _);

    /// <summary>The text, and the permissions of the very file that it came from.</summary>
    public static string ReadText(string path, FileLimit limit, out UnixFileMode permissions)
    {
        using SafeFileHandle file = OpenChecked(path, limit, out int mode);
        permissions = (UnixFileMode)(mode & ~Libc.S_IFMT);
        using MemoryStream bytes = ReadToEnd(file, path, limit);
        if (bytes.Length == 0 && (mode & Libc.S_IFMT) == Libc.S_IFIFO)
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

        _ = Check(Libc.AT_FDCWD, path, path, limit);
        int descriptor = Libc.open(path, Libc.O_RDONLY | Libc.O_NONBLOCK | Libc.O_NOCTTY | Libc.O_CLOEXEC);
        if (descriptor < 0)
        {
            throw LastError(path);
        }

        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        try
        {
            // Again, because the name may lead to another file by now.
            mode = Check(descriptor, "", path, limit);

            // .NET ignores the offset of a read from a descriptor that does not block. Only a pipe needs that flag.
            bool isReady = (mode & Libc.S_IFMT) == Libc.S_IFIFO || Libc.fcntl(descriptor, Libc.F_SETFL, 0) == 0;
            return isReady ? file : throw LastError(path);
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
        int flags = descriptor == Libc.AT_FDCWD ? 0 : Libc.AT_EMPTY_PATH;
        if (Libc.statx(descriptor, name, flags, Libc.STATX_BASIC_STATS, out Libc.FileStatus status) != 0)
        {
            throw LastError(path);
        }

        int mode = status.Mode;
        return (mode & Libc.S_IFMT) switch
        {
            Libc.S_IFREG => status.Size <= limit.MaxBytes ? mode : throw TooLarge(path, limit),
            Libc.S_IFIFO => limit.AllowsPipe ? mode : throw new IOException($"'{path}' is a pipe, not a regular file."),
            Libc.S_IFDIR => throw new IOException($"'{path}' is a folder, not a file."),
            Libc.S_IFSOCK => throw new IOException($"'{path}' is a socket, not a regular file."),
            _ => throw new IOException($"'{path}' is a device, not a regular file."),
        };
    }

    /// <summary>Counts what it reads: a pipe has no size, and a file may grow.</summary>
    private static unsafe MemoryStream ReadToEnd(SafeFileHandle file, string path, FileLimit limit)
    {
        var bytes = new MemoryStream();
        const int StepBytes = 8192;
        byte* step = stackalloc byte[StepBytes];
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            int count = (int)Libc.read(file, step, StepBytes);
            if (count == 0)
            {
                return bytes;
            }

            if (count > 0)
            {
                bytes.Write(bytes.Length + count <= limit.MaxBytes ? new Span<byte>(step, count) : throw TooLarge(path, limit));
                continue;
            }

            if (Marshal.GetLastPInvokeError() is not (Libc.EAGAIN or Libc.EINTR))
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
            Libc.ENOENT or Libc.ENOTDIR =>
                new FileNotFoundException(hasTilde ? $"{message} Only a shell expands '~'." : message),
            Libc.EPERM or Libc.EACCES => new UnauthorizedAccessException(message),
            _ => new IOException(message),
        };
    }
}
