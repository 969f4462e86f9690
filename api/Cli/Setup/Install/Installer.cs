using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Linux;
using Cluster.Runtime;

namespace Cluster.Api.Cli.Setup;

/// <summary>What an installation did.</summary>
/// <param name="Written">The files that were created or replaced.</param>
/// <param name="Backup">The folder with the former versions of replaced files; null if none was replaced.</param>
internal sealed record Installation(IReadOnlyList<string> Written, string? Backup);

/// <summary>Puts a share's files in place, after every check has passed. Running it again completes an interrupted run.</summary>
internal sealed class Installer(NodePlaces places, DaemonCheck check)
{
    private const int MaxFileLength = 16 * 1024 * 1024;
    private const UnixFileMode GroupFolder = PrivateFiles.OwnerOnlyFolder | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    /// <exception cref="CliException">It is refused; no file was changed.</exception>
    public async Task<Installation> RunAsync(Share share, bool replaces, CancellationToken cancellation)
    {
        share = places.Relocate(share);
        CreateFolder(places.Configuration, GroupFolder);
        using FileStream exclusive = Lock();

        // On the same file system as its destination, so that each file arrives by a rename.
        string staged = Path.Combine(places.Configuration, ".installing");
        Discard(staged);
        try
        {
            await check.RunAsync(share, staged, cancellation).ConfigureAwait(false);
            ExistingNode.RequireSame(share, places, staged);
            string[] differing = [.. share.Files.Keys.Where(name => Differs(name, share.Files[name]))];
            if (differing.Length > 0 && !replaces)
            {
                throw new CliException(
                    ExitCode.Refused,
                    $"Nothing was changed: {string.Join(", ", differing)} in {places.Configuration} would be overwritten. "
                    + "Add --replace to do that; the present files are then kept in a backup folder. An old share "
                    + "would bring back the certificate and the passwords that it was made with.");
            }

            string? backup = differing.Length > 0 ? BackUp(differing) : null;
            return new Installation([.. AddDropIns(share), .. MoveIn(share, staged)], backup);
        }
        finally
        {
            Discard(staged);
        }
    }

    private FileStream Lock()
    {
        try
        {
            string path = Path.Combine(places.Configuration, ".install.lock");
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
        }
        catch (IOException error)
        {
            throw new CliException(ExitCode.Refused, $"{error.Message} If another 'clusterctl install' is running, wait for it.");
        }
    }

    private string PathOf(string name) => Path.Combine(places.Configuration, name);

    private string? Present(string name) => File.Exists(PathOf(name)) ? PrivateFiles.Read(PathOf(name), MaxFileLength) : null;

    /// <summary>The package's lockd.env has only comments, and is there to be replaced.</summary>
    private bool Differs(string name, string text) =>
        Present(name) is { } present && present != text
        && !(name == Share.LockdOptions && present.Split('\n').All(line => line.TrimStart() is "" or ['#', ..]));

    private string BackUp(string[] names)
    {
        string folder = Enumerable.Range(1, int.MaxValue - 1)
            .Select(number => PathOf(string.Create(CultureInfo.InvariantCulture, $"backup-{number}")))
            .First(path => !Path.Exists(path));
        Directory.CreateDirectory(folder, PrivateFiles.OwnerOnlyFolder);
        foreach (string name in names)
        {
            string copy = Path.Combine(folder, name);
            PrivateFiles.Create(copy, Present(name)!, Share.ModeOf(name));
            DataFolders.Sync(Path.GetDirectoryName(copy)!);
        }

        DataFolders.Sync(folder);
        DataFolders.Sync(places.Configuration);
        return folder;
    }

    /// <summary>A drop-in that the machine already has is the operator's, and stays.</summary>
    private List<string> AddDropIns(Share share)
    {
        List<string> written = [];
        foreach ((string name, string text) in share.Joining?.KernelDropIns?.ToArray() ?? [])
        {
            string path = Path.Combine(Directory.CreateDirectory(places.DropIns(Services.KernelUnit)).FullName, name);
            if (!File.Exists(path))
            {
                PrivateFiles.Replace(path, text, PrivateFiles.Readable);
                written.Add(path);
            }
        }

        return written;
    }

    private List<string> MoveIn(Share share, string staged)
    {
        CreateFolder(places.Data, PrivateFiles.OwnerOnlyFolder);
        if (places != NodePlaces.Machine)
        {
            // On the machine itself, systemd makes it, with the group that may open the sockets.
            CreateFolder(places.Run, GroupFolder);
        }

        // clusterd.yaml comes last: a daemon that finds it finds everything that it names.
        List<string> written = [];
        foreach (string name in share.Files.Keys.OrderBy(name => name == Share.Configuration))
        {
            if (Present(name) != share.Files[name] || File.GetUnixFileMode(PathOf(name)) != Share.ModeOf(name))
            {
                CreateFolder(Path.GetDirectoryName(PathOf(name))!, PrivateFiles.OwnerOnlyFolder);
                AtomicFile.Commit(Path.Combine(staged, name), PathOf(name), Durability.ContentAndNameSynced);
                written.Add(name);
            }
        }

        return written;
    }

    /// <summary>The folders above it get the usual mode.</summary>
    private static void CreateFolder(string path, UnixFileMode mode)
    {
        if (!Directory.Exists(path))
        {
            string parent = Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName;
            Directory.CreateDirectory(path, mode);
            DataFolders.Sync(parent);
        }
    }

    private static void Discard(string staged)
    {
        if (Directory.Exists(staged))
        {
            Directory.Delete(staged, recursive: true);
        }
    }
}
