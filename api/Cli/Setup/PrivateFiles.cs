using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Linux;

namespace Cluster.Api.Cli.Setup;

/// <summary>Reads and writes files that may hold keys and passwords. No message repeats their contents.</summary>
internal static class PrivateFiles
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode OwnerOnlyFolder = OwnerOnly | UnixFileMode.UserExecute;
    public const UnixFileMode Readable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private static readonly UTF8Encoding s_strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Reads a file or a pipe.</summary>
    /// <exception cref="CliException">It can't be read, is too long, or is not text.</exception>
    public static string Read(string path, int maxLength)
    {
        try
        {
            using var reader = new StreamReader(path, s_strict);
            return Read(reader, path, maxLength);
        }
        catch (DecoderFallbackException)
        {
            throw new CliException(ExitCode.Usage, $"{path} is not UTF-8 text. Check the path.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"{path} can't be read: {error.Message}");
        }
    }

    /// <exception cref="CliException">It is too long.</exception>
    public static string Read(TextReader reader, string name, int maxLength)
    {
        var text = new StringBuilder();
        char[] buffer = new char[16 * 1024];
        while (reader.Read(buffer) is > 0 and var count)
        {
            if (text.Append(buffer, 0, count).Length > maxLength)
            {
                throw new CliException(
                    ExitCode.Usage, $"{name} is longer than the limit of {maxLength / 1024} KiB. Check the path.");
            }
        }

        return text.ToString();
    }

    /// <summary>Like <see cref="Create"/>, but replaces a file in one step.</summary>
    public static void Replace(string path, string text, UnixFileMode mode)
    {
        string draft = AtomicFile.DraftOf(path);
        if (File.Exists(draft))
        {
            File.Delete(draft);
        }

        Create(draft, text, mode);
        AtomicFile.Commit(draft, path, Durability.ContentAndNameSynced);
    }

    /// <summary>Creates a file and syncs it. It never has a wider mode than the given one, and never replaces a file.</summary>
    public static void Create(string path, string text, UnixFileMode mode)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnlyFolder);
        using var file = new FileStream(
            path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly });
        file.Write(Encoding.UTF8.GetBytes(text));
        File.SetUnixFileMode(file.SafeFileHandle, mode);
        file.Flush(flushToDisk: true);
    }
}
