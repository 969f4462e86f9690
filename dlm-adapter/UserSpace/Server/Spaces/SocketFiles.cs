using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Names, lists and deletes all files that a lockd keeps beside its socket. Other releases read them, so no name may change. None
/// is synced, because no client outlives the machine. A method that touches the folder throws what the file system reports.
/// </summary>
internal sealed class SocketFiles(string socketPath)
{
    private const string IdleSuffix = ".idle";

    public string Socket { get; } = Path.GetFullPath(socketPath);

    /// <summary>The key of the seals, for all lock spaces.</summary>
    public string KeyPath => $"{Socket}.key";

    private string Folder => Path.GetDirectoryName(Socket)!;

    /// <summary>Replaces a file by an empty one that only lockd's user can read.</summary>
    public static FileStream CreatePrivate(string path)
    {
        File.Delete(path);
        return new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
    }

    public string PathOf(SpaceFile kind, string space)
    {
        (char separator, string suffix) = FormOf(kind);
        return $"{Socket}{separator}{space}{suffix}";
    }

    public string IdlePathOf(string space, MemberId member) => $"{Socket}+{space}+{member.Value}{IdleSuffix}";

    public bool Exists(SpaceFile kind, string space) => File.Exists(PathOf(kind, space));

    public void Delete(SpaceFile kind, string space) => File.Delete(PathOf(kind, space));

    /// <summary>Creates or deletes an empty file.</summary>
    public void Mark(SpaceFile kind, string space, bool isSet)
    {
        if (isSet)
        {
            File.WriteAllText(PathOf(kind, space), "");
        }
        else
        {
            Delete(kind, space);
        }
    }

    /// <summary>The lock spaces that have such a file. See <see cref="MayBeOfOtherSocket"/>.</summary>
    public string[] SpacesWith(SpaceFile kind)
    {
        (char separator, string suffix) = FormOf(kind);
        return [.. NamesBetween($"{Socket}{separator}", suffix).Where(space => separator != '+' || !space.Contains('+'))];
    }

    /// <summary>Whether a listed name may stem from another socket, whose own name begins with this one's and a dot.</summary>
    public bool MayBeOfOtherSocket(string space) =>
        space.Index().Any(each => each.Item == '.' && Path.Exists($"{Socket}.{space[..each.Index]}"));

    /// <summary>Deletes a lock space's files of idle marks, except for the newest.</summary>
    public void DeleteIdleFiles(string space, int kept)
    {
        string prefix = $"{Socket}+{space}+";
        IEnumerable<string> paths = NamesBetween(prefix, IdleSuffix).Select(member => $"{prefix}{member}{IdleSuffix}");
        foreach (string old in paths.OrderByDescending(File.GetLastWriteTimeUtc).Skip(kept))
        {
            File.Delete(old);
        }
    }

    // No lock space has a plus in its name, so a name with that separator can't be another socket's.
    private static (char Separator, string Suffix) FormOf(SpaceFile kind) => kind switch
    {
        SpaceFile.Grants => ('+', ".grants"),
        SpaceFile.Member => ('.', ".member"),
        SpaceFile.Barred => ('.', ".no-replay"),
        SpaceFile.Joined => ('.', ".joined"),
        SpaceFile.Testimony => ('.', ".testimony"),
        SpaceFile.Summary => ('+', ".summary"),
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    private IEnumerable<string> NamesBetween(string prefix, string suffix) =>
        Directory.GetFiles(Folder, $"*{suffix}")
            .Select(path => path[..^suffix.Length])
            .Where(stem => stem.StartsWith(prefix, StringComparison.Ordinal))
            .Select(stem => stem[prefix.Length..]);
}
