using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A private, unpacked copy of what a release stored; <see cref="StoredDataRecorder"/> describes the contents.</summary>
internal sealed class StoredFiles(TemporaryFolder folder) : IDisposable
{
    public const string BuiltIn = "built-in";
    public const string DotNext = "dotnext";

    /// <summary>The folder for nodes: n1 finds its data folder in it.</summary>
    public string Folder => folder.Path;

    public string DataFolder => folder["n1/data"];

    public string Backup => folder["cluster.backup"];

    public string PillDisk => folder["poison-pill.disk"];

    public string ArchiveDump => folder["archive.sql"];

    /// <summary>The release's answer to <see cref="StoredDataRecorder.EventsPath"/> just before the backup.</summary>
    public string Events => folder["events.json"];

    /// <summary>The release's answer to <see cref="StoredDataRecorder.OperationsPath"/> just before the backup.</summary>
    public string Operations => folder["operations.json"];

    /// <summary>Its settings and tokens at that time. The recording of 0.6.0 has neither.</summary>
    public string Settings => folder["settings.json"];

    /// <inheritdoc cref="Settings"/>
    public string Tokens => folder["tokens.json"];

    /// <summary>Only that of the built-in engine has the archive and the poison-pill disk.</summary>
    public static async Task<StoredFiles> UnpackAsync(string release, string engine = BuiltIn) =>
        new(await Recordings.UnpackAsync(
            release,
            engine == BuiltIn ? "stored-data.tar.gz" : $"stored-data-{engine}.tar.gz",
            async empty => await StoredDataRecorder.RecordAsync(await ReleasedBuild.GetAsync(release), engine, new(empty))));

    public void Dispose() => folder.Dispose();
}
