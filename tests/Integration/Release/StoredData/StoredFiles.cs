using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A private, unpacked copy of what a release stored; <see cref="StoredDataRecorder"/> describes the contents.</summary>
internal sealed class StoredFiles : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    /// <summary>The folder for nodes: n1 finds its data folder in it.</summary>
    public string Folder => _folder.Path;

    public string DataFolder => _folder["n1/data"];

    public string Backup => _folder["cluster.backup"];

    public string PillDisk => _folder["poison-pill.disk"];

    public string ArchiveDump => _folder["archive.sql"];

    /// <summary>The release's answer to <see cref="StoredDataRecorder.EventsPath"/> just before the backup.</summary>
    public string Events => _folder["events.json"];

    /// <summary>The release's answer to <see cref="StoredDataRecorder.OperationsPath"/> just before the backup.</summary>
    public string Operations => _folder["operations.json"];

    public static async Task<StoredFiles> UnpackAsync(string release)
    {
        string packed = await Recordings.FindAsync(release, "stored-data.tar.gz", StoredDataRecorder.RecordAsync);
        StoredFiles files = new();
        await Command.RunAsync("tar", "-xzf", packed, "--no-same-owner", "-C", files.Folder);
        return files;
    }

    public Task PackAsync(string path) => Command.RunAsync(
        "tar",
        [
            "-czf", path, "--owner=0", "--group=0", "--numeric-owner", "--sort=name", "-C", Folder,
            .. new[] { DataFolder, Backup, PillDisk, ArchiveDump, Events, Operations }
                .Select(each => Path.GetRelativePath(Folder, each)),
        ]);

    public void Dispose() => _folder.Dispose();
}
