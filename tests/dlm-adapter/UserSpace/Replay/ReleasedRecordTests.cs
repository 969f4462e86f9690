using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership;
using Cluster.Tests.DevCluster;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>lockd reads what a released one left beside its socket; see <c>LockRecords.cs.txt</c>.</summary>
public sealed class ReleasedRecordTests
{
    private const string Records = "boot-records.tar.gz";

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V070)];

    public static TheoryData<string> ReleasesWithSummaries => [.. ReleaseHistory.Since(ReleaseHistory.V090)];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Released_orphans_guards_and_marks_are_read(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        ReplayFiles files = new(folder["run/lockd.sock"], NullLogger.Instance);

        MemberRecord record = Assert.Single(files.LoadRecords()).Value;

        Assert.Equal(("orders", 41UL), (record.Space, record.Member));
        Assert.Equal([new OrphanGuard(39, 5_000_004, 800), new OrphanGuard(41, 5_000_005, 900)], record.Guards);
        Assert.Equal(
            ["invoice/7 EX 1001 5000002", "größe PR 1002 5000002"],
            record.Orphans.Select(each => $"{each.Resource.Text} {each.Mode} {each.Token.Value} {each.FormerProcess}"));
        Assert.Equal((true, false), (files.IsBarred("jobs"), files.IsBarred("orders")));
        Assert.Equal("orders", Assert.Single(new SpaceMarks(folder["run/lockd.sock"], NullLogger.Instance).All()));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_grant_that_a_released_lockd_sealed_is_genuine_in_its_place_only(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        LockSeals seals = new(new ReplayFiles(folder["run/lockd.sock"], NullLogger.Instance).LoadKey());
        Held held = Held.Parser.ParseFrom(File.ReadAllBytes(folder["run/grant"]));
        ulong root = seals.PlaceOf(new ProcessIdentity(5_000_001, 900), "orders");

        Assert.Equal(
            "Ex 1003 balance 5 10-19",
            $"{held.Mode} {held.Token} {held.Value.ToStringUtf8()} {held.ValueSequence} {held.Range.First}-{held.Range.Last}");
        Assert.True(seals.IsGenuine(seals.PlaceOf(root, "ledger"), held));
        Assert.False(seals.IsGenuine(seals.PlaceOf(root, "other"), held));
    }

    /// <summary>A resource whose bits had moved would be granted while an absent member still holds it.</summary>
    [Theory]
    [MemberData(nameof(ReleasesWithSummaries))]
    public void A_released_summary_names_the_resources_of_its_member_only(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        string[] names = ["invoice/7", "invoice/8", "größe", "other"];

        byte[]? bitmap = LockSummary.Decode(File.ReadAllText(folder["run/summary"]));

        Assert.Equal(["invoice/7", "größe"], names.Where(name => OwnSummary.Names(bitmap, ResourceName.Create(name))));
        Assert.True(new SocketFiles(folder["run/lockd.sock"]).Exists(SpaceFile.Summary, "orders"));
    }
}
