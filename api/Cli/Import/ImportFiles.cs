using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Cli.Import.Translation;

namespace Cluster.Api.Cli.Import;

/// <summary>All reading and writing of an import.</summary>
internal static class ImportFiles
{
    public const int MaxCibKib = 16 * 1024;
    public const int MaxTextKib = 1024;

    private const int MaxSecretKib = 4;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Reads a file or a pipe, as UTF-8 unless a byte order mark says otherwise.</summary>
    /// <exception cref="CliException">It can't be read, is too large, or is no text.</exception>
    public static SourceText Read(string path, int maxKib)
    {
        var place = new Place(path);
        string text;
        try
        {
            text = BoundedFile.ReadText(path, new FileLimit("this kind of file", maxKib * 1024L, AllowsPipe: true));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw place.Error(Directory.Exists(path) ? "is a folder. Name a file."
                : error is UnauthorizedAccessException ? "permission denied. Run this as root, or import a copy."
                : error is FileNotFoundException or DirectoryNotFoundException ? "no such file. Check the path."
                : $"can't be read: {error.Message} Check that it is the right file.");
        }

        return text.Contains('\0', StringComparison.Ordinal)
            ? throw place.Error("is not a text file. Check that it is the right file, unpacked and in UTF-8.")
            : new SourceText(path, text);
    }

    /// <summary>What <c>cibsecret</c> keeps for a parameter, without the trailing white space that Pacemaker removes.</summary>
    public static string? CibSecret(string folder, string resource, string parameter)
    {
        string path = Path.Combine(folder, resource, parameter);
        return Setting.IsName(resource) && resource[0] != '.' && Setting.IsName(parameter) && File.Exists(path)
            ? Read(path, MaxSecretKib).Text.TrimEnd()
            : null;
    }

    /// <summary>Writes the result into a new or empty folder. After a failure, nothing of it is left.</summary>
    /// <exception cref="CliException">The folder is in use, or can't be written.</exception>
    public static void Write(string folder, ImportedCluster cluster)
    {
        Stack<FileSystemInfo> made = [];
        try
        {
            if (File.Exists(folder) || (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()))
            {
                throw new CliException(
                    ExitCode.Refused, $"{folder} exists, and nothing is overwritten. Name a new folder with --out.");
            }

            string secrets = Path.Combine(folder, "secrets");
            foreach (string missing in new[] { folder, secrets }.Where(path => !Directory.Exists(path)))
            {
                made.Push(Directory.CreateDirectory(missing, OwnerOnly | UnixFileMode.UserExecute));
            }

            foreach ((string name, string value) in cluster.Secrets)
            {
                Create(Path.Combine(secrets, name), value, made);
            }

            if (cluster.Services.Count > 0)
            {
                Create(Path.Combine(folder, ImportYaml.ServicesFile), ImportYaml.Services(cluster), made);
            }

            Create(Path.Combine(folder, ImportYaml.FencingFile), ImportYaml.Fencing(cluster), made);
            Create(Path.Combine(folder, ImportYaml.ClusterFile), ImportYaml.Description(cluster), made);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            string left = Remove(made) ? "" : " Remove what is left in it.";
            throw new CliException(ExitCode.Refused, $"Can't write to '{folder}': {error.Message} Check --out.{left}");
        }
    }

    private static void Create(string path, string text, Stack<FileSystemInfo> made)
    {
        using var file = new FileStream(
            path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly });
        made.Push(new FileInfo(path));
        file.Write(Encoding.UTF8.GetBytes(text));
    }

    private static bool Remove(Stack<FileSystemInfo> made)
    {
        try
        {
            foreach (FileSystemInfo entry in made)
            {
                entry.Delete();
            }

            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
