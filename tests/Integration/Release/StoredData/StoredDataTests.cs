using System.Text.Json;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Release;

/// <summary>The current programs open the data folder, the backup and the poison-pill disk that each release wrote.</summary>
public sealed class StoredDataTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    public static TheoryData<string, string> ReleasesAndEngines =>
    [
        .. ReleaseHistory.All.Select(release => (release, StoredFiles.BuiltIn)),
        .. ReleaseHistory.Since(ReleaseHistory.V070).Select(release => (release, StoredFiles.DotNext)),
    ];

    [Theory]
    [MemberData(nameof(ReleasesAndEngines))]
    public async Task A_daemon_starts_on_a_released_data_folder_shows_its_contents_and_keeps_new_writes(
        string release, string engine)
    {
        using StoredFiles files = await StoredFiles.UnpackAsync(release, engine);
        await using Node node = new(1, files.Folder, ProgramSet.Current);
        JsonElement log = JsonElement.Parse(await node.Programs.CtlAsync("wal", "check", files.DataFolder, "--json"));
        Assert.True(log.At("sound").GetBoolean());
        Assert.True(log.At("lastIndex").GetInt64() >= Assert.Single(log.Items("snapshots")).At("index").GetInt64() + 4);

        node.Configure([node], StoredDataRecorder.Configuration(engine));
        await node.StartDaemonAsync();
        await AssertContentsAsync(node, files, release);
        await AssertWritableAsync(node);
    }

    [Fact]
    public Task A_cluster_is_restored_from_the_oldest_backup() =>
        A_cluster_is_restored_from_a_released_backup(ReleaseHistory.V060, StoredFiles.BuiltIn);

    [Tier(Tier.Full)]
    [Theory]
    [MemberData(nameof(ReleasesAndEngines))]
    public async Task A_cluster_is_restored_from_a_released_backup(string release, string engine)
    {
        using StoredFiles files = await StoredFiles.UnpackAsync(release, engine);
        Directory.Delete(files.DataFolder, recursive: true);
        await using Node node = new(1, files.Folder, ProgramSet.Current);
        JsonElement backup = JsonElement.Parse(await node.Programs.CtlAsync("backup", files.Backup, "--check", "--json"));
        Assert.Equal("sample n1 2 1", backup.Row("head.cluster", "head.node", "contents.tokens", "contents.fenceOperations"));

        await node.Programs.CtlAsync(
            "restore", files.Backup, "--data-dir", node.DataFolder, "--node", "n1", "--stopped", "n1",
            "--engine", engine, "--who", "operator", "--yes", Node.ClusterName);
        node.Configure([node], StoredDataRecorder.Configuration(engine));
        await node.StartDaemonAsync();
        await AssertContentsAsync(node, files, release);
        await AssertWritableAsync(node);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_poison_pill_disk_shows_its_slots_and_takes_a_new_message(string release)
    {
        using StoredFiles files = await StoredFiles.UnpackAsync(release);
        ProgramSet programs = ProgramSet.Current;

        JsonElement disk = JsonElement.Parse(await programs.CtlAsync("disk", "dump", files.PillDisk, "--json"));
        Assert.Equal("sample 1 1 7000", disk.Row("cluster", "index", "count", "readTimeoutMs"));
        Assert.Equal(
            ["1 n1 11 5000", "2 n2 22 5000", "3  0 0", "4  0 0"],
            Rows(disk, "slots", "slot", "node", "life", "guardMs"));
        Assert.All(disk.Items("slots"), slot => Assert.Equal("False False", slot.Row("damaged", "message.damaged")));
        Assert.Equal(["none 0 ", "off 22 clusterctl", "none 0 ", "none 0 "], Messages(disk));

        await programs.CtlAsync("disk", "message", files.PillDisk, "--node", "n1", "--action", "test");
        disk = JsonElement.Parse(await programs.CtlAsync("disk", "list", files.PillDisk, "--json"));
        Assert.Equal(["test 11 clusterctl", "off 22 clusterctl"], Messages(disk));
    }

    private static async Task AssertContentsAsync(Node node, StoredFiles files, string release)
    {
        Assert.Equal(["1 n1 up 7"], Rows(await node.GetAsync("/v1/nodes"), "nodes", "id", "name", "state", "labels.rack"));
        JsonElement settings = await node.GetAsync("/v1/settings");
        Assert.Equal("3 operator", settings.Row("version", "who"));
        Assert.Equal("77000 4", settings.Row("values.groups.ackDeadlineMs", "values.fencing.windowMax"));
        JsonElement devices = await node.GetAsync("/v1/fencing/devices");
        Assert.Equal(
            ["by-hand manual 3 False", "spare manual 1 True"],
            Rows(devices, "devices", "name", "device.agent", "device.level", "device.disabled"));

        JsonElement[] tokens = (await node.GetAsync("/v1/tokens")).Items("tokens");
        Assert.Equal(2, tokens.Length);
        JsonElement access = Assert.Single(tokens, token => token.TryGetProperty("role", out _));
        Assert.Equal("dashboard viewer operator", access.Row("id", "role", "who"));
        Assert.Equal("3 0", Assert.Single(tokens, token => !token.TryGetProperty("role", out _)).Row("uses", "used"));

        JsonElement operations = await node.GetAsync(StoredDataRecorder.OperationsPath);
        Assert.Equal("n2 confirmed-by-human", operations.Items("operations")[0].Row("node", "evidence"));
        AssertIncludes(files.Operations, "operations", operations);
        AssertIncludes(files.Events, "events", await node.GetAsync(StoredDataRecorder.EventsPath));
        if (release != ReleaseHistory.V060)
        {
            AssertIncludes(files.Settings, "values", settings);

            // A token's state is not stored: it follows from its expiry and today's date.
            AssertIncludes(files.Tokens, "tokens", await node.GetAsync(StoredDataRecorder.TokensPath), except: "state");
            Assert.All(tokens, token => Assert.Matches("^(good|expired)$", token.Text("state")));
        }
    }

    /// <summary>The stored group goes on with a new member, and a change outlasts a crash.</summary>
    private static async Task AssertWritableAsync(Node node)
    {
        await node.StartLockdAsync();
        await node.UntilAsync($"/v1/groups/{LocalCluster.UserSpaceSpace}", "a later generation to be ready", group =>
            group.Text("state") == "ready" && group.At("generation").GetUInt64() > 1 && group.Items("members").Length == 1);
        await node.SetLabelAsync("rack", "8");
        await node.Daemon!.KillAsync();
        await node.StartDaemonAsync();
        Assert.Equal("8", (await node.GetAsync("/v1/nodes/n1")).Text("labels.rack"));
    }

    /// <summary>Every value of a list that the release answered with is still in its place.</summary>
    private static void AssertIncludes(string recordedFile, string list, JsonElement current, string? except = null)
    {
        string[] recorded = Values(JsonElement.Parse(File.ReadAllText(recordedFile)));
        Assert.NotEmpty(recorded);
        Assert.Empty(recorded.Except(Values(current)));

        string[] Values(JsonElement page) =>
        [
            .. page.At(list).Leaves(list).Where(leaf => leaf.Path.Split('.')[^1] != except)
                .Select(leaf => $"{leaf.Path} = {leaf.Value}"),
        ];
    }

    private static string[] Messages(JsonElement disk) => Rows(disk, "slots", "message.action", "message.life", "message.sender");

    private static string[] Rows(JsonElement json, string list, params string[] paths) =>
        [.. json.Items(list).Select(item => item.Row(paths))];
}
