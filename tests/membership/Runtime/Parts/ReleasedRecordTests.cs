using System.Diagnostics;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Runtime.Links;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;
using Cluster.Tests.DevCluster;
using Cluster.Transport.Security;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests.Parts;

/// <summary>The daemon takes over the holders and members of a released one; see <c>DaemonRecords.cs.txt</c>.</summary>
public sealed class ReleasedRecordTests
{
    private const string Records = "boot-records.tar.gz";
    private const string Boot = "sample-boot";

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V070)];

    public static TheoryData<string> ReleasesWithMarks => [.. ReleaseHistory.Since(ReleaseHistory.V090)];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Released_holders_are_loaded_with_their_policies_and_can_be_released(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        HolderFiles files = new(folder["data"], Boot);

        Holder[] holders = [.. files.Load().OrderBy(holder => holder.Process.Id)];

        Assert.Equal(
            [
                "5000001 Wait evicted=False linger=00:00:00 guard=False heir=/",
                "5000002 Kill evicted=True linger=00:00:00 guard=False heir=/",
                "5000003 Fence evicted=False linger=00:00:00 guard=False heir=5000009/800",
                "5000004 Wait evicted=False linger=00:00:10 guard=False heir=/",
                "5000005 Wait evicted=False linger=49.00:00:00 guard=True heir=/",
            ],
            holders.Select(each => $"{each.Process.Id} {each.Policy.Action} evicted={files.IsEvicted(each)} linger={each.Linger} "
                + $"guard={each.IsGuard} heir={each.Heir?.Id}/{each.Heir?.StartTicks}"));
        Assert.All(holders, each => Assert.Equal(
            "41 900 998 997 00:00:30",
            $"{each.Member.Value} {each.Process.StartTicks} {each.User} {each.Group} {each.Policy.Timeout}"));
        Assert.Equal(release == ReleaseHistory.V070 ? 0UL : 37UL, holders[0].Origin.Value);
        Array.ForEach(holders, files.Delete);
        Assert.Empty(files.Load());
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_incarnation_is_taken_over_with_its_members(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);

        // A copy of a data folder is never taken over, so the record is made to name this one.
        KeptNode kept = KeptNode.Parser.ParseFrom(File.ReadAllBytes(folder["data/memberships"]));
        Assert.Equal("/var/lib/cluster 5000000 700", $"{kept.DataDirectory} {kept.ProcessId} {kept.ProcessStart}");
        Assert.Equal(release == ReleaseHistory.V070 ? "" : "web", string.Join(' ', kept.Services));
        kept.DataDirectory = folder["data"];
        File.WriteAllBytes(folder["data/memberships"], kept.ToByteArray());
        MembershipFile file = new(folder["data"], Boot, NullLogger.Instance);

        Assert.Equal(12UL, file.TakeOver().Value);
        Assert.Equal(
            ["41 orders 77 5000005/900 left=True kernel=False", "42 gfs 77 5000005/900 left=False kernel=True"],
            file.Members.Select(each => $"{each.Member} {JoinGroup.Parser.ParseFrom(each.Join).Group} {each.Client} "
                + $"{each.ProcessId}/{each.ProcessStart} left={each.HasLeft} kernel={each.IsKernelHeld}"));
        Assert.Equal(
            release is ReleaseHistory.V070 or ReleaseHistory.V080
                ? null
                : new RestartPoint(new(3), new(120), new(118), new(9_000_000_000), TimeSpan.FromSeconds(5)),
            file.Point);
    }

    [Theory]
    [MemberData(nameof(ReleasesWithMarks))]
    public void Only_the_holder_that_a_released_lockd_marked_is_idle(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        foreach (string path in Directory.GetFiles(folder[$"data/holders/boot-{Boot}/idle"]))
        {
            File.WriteAllText(path, File.ReadAllText(path).Replace("/run/cluster", folder["run"], StringComparison.Ordinal));
        }

        HolderFiles files = new(folder["data"], Boot);

        Assert.Equal(5_000_004, Assert.Single(files.Load(), files.IsIdle).Process.Id);
    }

    [Theory]
    [MemberData(nameof(ReleasesWithMarks))]
    public void The_summary_of_a_released_lockd_is_read_for_its_member_only(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        string path = folder["run/lockd.sock+orders.summary"];

        Assert.Equal(File.ReadAllText(folder["run/summary"]), FinalSummary.Read(path, LockSummary.StampOf(new(41), "key-1")));
        Assert.Equal(LockSummary.Anything, FinalSummary.Read(path, LockSummary.StampOf(new(42), "key-1")));
    }

    [Theory]
    [MemberData(nameof(ReleasesWithMarks))]
    public void Released_revocations_hold_for_the_daemon_and_for_lockd(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        string socket = folder["data/members.sock"];
        CertificateIdentity[] revoked = [new(true, "n2", "", 1_700_000_000), new(false, "ada", "0a1b", 0)];

        Assert.Equal(revoked, new RevocationKeeper(folder["data"], socket).Current.Entries);
        Assert.Equal(revoked, RevocationList.Read(RevocationList.PathBeside(socket)).Entries);
    }

    [Theory]
    [MemberData(nameof(ReleasesWithMarks))]
    public async Task A_process_that_a_released_daemon_marked_as_hung_is_killed(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        using Process hung = Process.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true })!;
        using StreamWriter input = hung.StandardInput;
        ProcessIdentity process = ProcessIdentity.Of(hung.Id)!.Value;
        string recorded = Assert.Single(Directory.GetFiles(folder["data"], "*5000006*"));
        string mark = recorded.Replace("5000006-901", $"{process.Id}-{process.StartTicks}", StringComparison.Ordinal);
        File.Move(recorded, mark);
        File.SetLastWriteTimeUtc(mark, DateTime.UtcNow);

        Assert.Equal([process], new HungMarks(folder["data/members.sock"]).KillMarked(_ => true));
        await Eventually.Ends(hung.WaitForExitAsync(TestContext.Current.CancellationToken), "the process to end");
    }
}
