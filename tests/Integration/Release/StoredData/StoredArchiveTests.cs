using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The current daemon verifies, searches and continues the PostgreSQL archive that each release wrote.</summary>
public sealed class StoredArchiveTests
{
    private const string AllRows = "select row_number, kind, hash, document from cluster_archive.history order by row_number";

    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_archive_passes_verification_and_is_appended_to(string release)
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        using StoredFiles files = await StoredFiles.UnpackAsync(release);
        await using PostgresServer database = await PostgresServer.StartAsync();
        await database.LoadAsync(files.ArchiveDump);
        string[] released = await database.QueryAsync(AllRows);
        await using Node node = new(1, files.Folder, ProgramSet.Current);
        node.Configure([node], $"{StoredDataRecorder.Configuration()}\n{database.ArchiveSection()}");
        await node.StartDaemonAsync();

        await node.SetLabelAsync("rack", "appended");
        string[] rows = [];
        await Eventually.Holds(
            async () => (rows = await database.QueryAsync(AllRows))
                .Any(row => row.Contains("appended", StringComparison.Ordinal)),
            "the new event to be archived",
            () => node.Tails);
        Assert.Equal(released, rows.Take(released.Length));
        Assert.DoesNotContain(rows, row => row.Split('|')[1] is "history-gap" or "history-broken");

        JsonElement check = JsonElement.Parse(await node.CtlAsync("history", "verify", "--json"));
        Assert.Equal("1", check.Text("firstRow"));
        Assert.InRange(check.At("checkedThrough").GetInt32(), rows.Length, int.MaxValue);

        JsonElement found = await node.GetAsync("/v1/history?node=n2&evidence=confirmed-by-human&who=operator");
        Assert.Equal("archive", found.Text("source"));
        Assert.Contains("unplugged", found.GetRawText(), StringComparison.Ordinal);
    }
}
