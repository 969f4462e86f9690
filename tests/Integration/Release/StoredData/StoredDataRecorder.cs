using System.Text.Json;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Has the programs of a release write a data folder, a backup, an archive and a poison-pill disk.</summary>
/// <remarks>
/// The cluster ends with one node, so that a daemon that opens its data connects to no recorded address. The tests assert the
/// values that are written here.
/// </remarks>
internal static class StoredDataRecorder
{
    public const string EventsPath = "/v1/events?after=0&limit=1000";
    public const string OperationsPath = "/v1/fencing/operations";
    public const string SettingsPath = "/v1/settings";
    public const string TokensPath = "/v1/tokens";

    private static readonly string[] s_who = ["--who", "operator"];

    /// <summary>The identity keeps the firmware's serial numbers out of the recording.</summary>
    public static string Configuration(string engine = StoredFiles.BuiltIn) =>
        (engine == StoredFiles.BuiltIn ? "quorum: { votersWanted: 1 }" : $"consensus: {{ engine: {engine} }}")
        + "\nfencing: { identities: [sample-machine] }";

    /// <returns>What is to be kept.</returns>
    public static async Task<string[]> RecordAsync(ReleasedBuild release, string engine, StoredFiles files)
    {
        string[] kept = [files.DataFolder, files.Backup, files.Events, files.Operations, files.Settings, files.Tokens];
        if (engine != StoredFiles.BuiltIn)
        {
            await RecordClusterAsync(release.Programs, engine, files, database: null);
            return kept;
        }

        Assert.True(PostgresServer.Installed, PostgresServer.Missing);
        await using PostgresServer database = await PostgresServer.StartAsync();
        await RecordClusterAsync(release.Programs, engine, files, database);
        await database.DumpAsync(files.ArchiveDump);
        await RecordPillDiskAsync(release, files);
        return [.. kept, files.ArchiveDump, files.PillDisk];
    }

    public static async Task FillUntilSnapshotAsync(Node node)
    {
        for (int round = 0; round < 200 && Directory.GetFiles($"{node.DataFolder}/log", "*.snap").Length == 0; round++)
        {
            await node.SetLabelAsync("round", $"{round}");
        }

        await Eventually.Holds(() => Directory.GetFiles($"{node.DataFolder}/log", "*.snap").Length > 0, "a snapshot");
    }

    private static async Task RecordClusterAsync(ProgramSet programs, string engine, StoredFiles files, PostgresServer? database)
    {
        await using Node node = new(1, files.Folder, programs);
        node.Configure([node], $"{Configuration(engine)}\n{database?.ArchiveSection()}");
        await node.StartDaemonAsync();

        await node.CtlAsync(["settings", "set", "groups.ackDeadlineMs=77000", .. s_who]);
        await node.CtlAsync(["device", "add", "by-hand", "--agent", "manual", "--targets", "n1", "--level", "3", .. s_who]);
        await node.CtlAsync(["token", "issue", "--role", "viewer", "--name", "dashboard", .. s_who]);
        await node.StartLockdAsync();
        await (engine == StoredFiles.BuiltIn ? FenceAndRemoveAsync(node, engine) : FenceAndRemoveVoterAsync(node, engine));
        await FillUntilSnapshotAsync(node);

        // These are in the log only, after the snapshot.
        await node.SetLabelAsync("rack", "7");
        await node.CtlAsync(["settings", "set", "fencing.windowMax=4", .. s_who]);
        await node.CtlAsync(["device", "add", "spare", "--agent", "manual", "--targets", "n1", "--disable", .. s_who]);
        await node.CtlAsync(["token", "issue", "--uses", "3", .. s_who]);

        await File.WriteAllTextAsync(files.Events, await node.GetTextAsync(EventsPath));
        await File.WriteAllTextAsync(files.Operations, await node.GetTextAsync(OperationsPath));
        await File.WriteAllTextAsync(files.Settings, await node.GetTextAsync(SettingsPath));
        await File.WriteAllTextAsync(files.Tokens, await node.GetTextAsync(TokensPath));
        await node.CtlAsync("backup", files.Backup);
        await Eventually.Holds(
            async () => database is null
                || (await node.GetTextAsync("/metrics")).Split('\n').Contains("cluster_archive_lag_events 0"),
            "the archive to catch up");

        // A power failure: the group keeps its member.
        await node.Daemon!.KillAsync();

        // It names this folder, and counts only on this boot. BootRecordTests records one.
        File.Delete(Path.Combine(files.DataFolder, "memberships"));
    }

    /// <summary>Where every node votes, a third one must keep the quorum meanwhile.</summary>
    private static async Task FenceAndRemoveVoterAsync(Node node, string engine)
    {
        await using Node third = new(3, Path.GetDirectoryName(node.Folder)!, node.Programs);
        await node.AdmitAsync(third, Configuration(engine));
        await FenceAndRemoveAsync(node, engine);
        await third.CtlAsync(["drain", "n3", "--wait", .. s_who]);
        await third.Daemon!.StopAsync();
        await node.CtlAsync(["nodes", "remove", "n3", "--yes", .. s_who]);
    }

    private static async Task FenceAndRemoveAsync(Node node, string engine)
    {
        await using (Node other = new(2, Path.GetDirectoryName(node.Folder)!, node.Programs))
        {
            await node.AdmitAsync(other, Configuration(engine));
        }

        await node.UntilAsync("/v1/nodes/n2", "n2 to be declared down", seen => seen.Text("state") == "down");
        await node.CtlAsync(["confirm", "n2", "--note", "unplugged", "--yes", .. s_who]);
        await node.UntilAsync(OperationsPath, "the fence operation to close", page =>
            page.Items("operations") is [JsonElement only] && only.TryGetProperty("closedAt", out _));
        await node.CtlAsync(["nodes", "remove", "n2", "--yes", .. s_who]);
    }

    private static async Task RecordPillDiskAsync(ReleasedBuild release, StoredFiles files)
    {
        await File.WriteAllBytesAsync(files.PillDisk, new byte[256 * 1024]);
        await release.Programs.CtlAsync(
            "disk", "init", files.PillDisk, "--cluster", Node.ClusterName, "--slots", "4", "--read-timeout", "7");
        string claim = await release.CompileAsync("ClaimSlot.cs.txt", $"{files.Folder}/claim-slot", "claim-slot", "clusterd");
        await Command.RunAsync(claim, files.PillDisk, Node.ClusterName, "1", "n1", "11");
        await Command.RunAsync(claim, files.PillDisk, Node.ClusterName, "2", "n2", "22");
        await release.Programs.CtlAsync("disk", "message", files.PillDisk, "--node", "n2", "--action", "off", "--yes", "n2");
    }
}
