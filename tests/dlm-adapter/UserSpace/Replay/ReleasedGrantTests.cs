using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Locks.UserSpace.Server;
using Cluster.Tests.DevCluster;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>lockd reads the record of grants and the testimonies of a released one; see <c>GrantRecords.cs.txt</c>.</summary>
/// <remarks>It discards a file that it can't read, so only the values show that it can.</remarks>
public sealed class ReleasedGrantTests
{
    private const string Records = "grant-records.tar.gz";

    private static readonly RangeTerms s_range = new(new LockRange(10, 19)) { Family = 6, Process = 5_000_003 };

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V080)];

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_record_of_grants_has_its_processes_sessions_and_locks(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        ReplayFiles files = new(folder["run/lockd.sock"], NullLogger.Instance);
        using GrantFile file = files.OpenGrants(Assert.Single(files.SpacesWith(SpaceFile.Grants)))!;

        GrantRecord record = new(file, newest: new(41));

        Assert.Equal((false, true, 41UL, 2), (record.WasDiscarded, record.IsWhole, record.Member.Value, record.Formers.Count));
        RecordedRegistration idle = Assert.Single(record.Releasable());
        Assert.Equal((39UL, new RecordedProcess(5_000_002, 901)), (idle.Member.Value, idle.Process));
        RecordedSession session = Assert.Single(record.Unplaced);
        Assert.Equal(new RecordedProcess(5_000_001, 900, 800, new(37)), session.Process);
        Assert.Equal((new SessionName(new(41), 7), new SessionName(new(39), 3)), (session.Name, session.FormerName));
        Assert.Equal((41UL, 77UL), (session.Protector.Value, session.Key));
        Assert.Equal(SessionTraits.Resumes | SessionTraits.ConfirmsGoodbye, session.Traits);
        Assert.Equal(
            [
                "1 größe below 0: PR 1001 demoted=False persistent=True adoption=False notice=False",
                "3 file below 0: EX 1003 demoted=False persistent=False adoption=True notice=False",
                "2 row below 1: CR 1002 demoted=True persistent=False adoption=False notice=True",
            ],
            session.Locks.Select(each => each.Lock).Select(each =>
                $"{each.Number} {each.Resource.Text} below {each.Parent}: {each.Held.Mode} {each.Held.Token.Value} "
                + $"demoted={each.Held.Demoted} persistent={each.IsPersistent} adoption={each.IsAdoption} "
                + $"notice={each.HasNoticeTimeout}"));
        RecordedLock root = session.Locks[0].Lock;
        Assert.Equal("billing 5 2 True", $"{root.Owner} {root.ValueSequence} {root.Operations} {root.Held.IsValueValid}");
        Assert.Equal(ValueContents.Copy("balance"u8), root.Held.Value);
        WaitTerms terms = new(null, 4, TimeSpan.FromSeconds(3));
        Assert.Equal(new RecordedConversion(LockMode.EX, LockFlags.ValBlk, terms, ValueContents.Copy("next"u8)), root.Conversion);
        Assert.Equal(s_range, session.Locks[1].Lock.Held.Range);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_testimony_and_a_declaration_are_read(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        LockSpaceCore core = new(new LockSpaceOptions { Self = new(44) });
        TestimonyFile file = new(folder["run/lockd.sock"], "orders", NullLogger.Instance);

        file.LoadInto(core);

        Assert.True(file.Exists);
        Testimony[] all = TestimonyCodec.Decode(File.ReadAllBytes(folder["run/lockd.sock.orders.testimony"]));
        Assert.Equal(
            ["41 9 2 False", "42 0 1 True"],
            all.Select(each => $"{each.Witness.Value} {each.Generation.Value} {each.Serial} {each.IsDeclaration}"));
        Testimony given = all[0];
        Assert.Equal(
            ["41 1 key-1", "42 2 key-2", "43 0 key-3"],
            given.Members.Select(each => $"{each.Id.Value} {each.Weight} {each.Key}"));
        Assert.Equal((43UL, 42UL), (Assert.Single(given.Subjects).Value, Assert.Single(given.Served).Value));
        Assert.Equal(["größe", "file"], given.Mastered.Select(each => each.Text));
        Assert.Equal(["moved 42"], given.Referrals.Select(each => $"{each.Root.Text} {each.Member.Value}"));
        Assert.Equal(
            [
                "größe 43/1 below 0: Converting PR EX 2001", "row 43/2 below 1: Granted CR CR 2002",
                "file 43/3 below 0: Granted EX EX 2003", "own 42/4 below 0: Granted PW PW 2004",
            ],
            all.SelectMany(each => each.Locks).Select(each =>
                $"{each.Resource.Text} {each.Id.Owner.Value}/{each.Id.Number} below {each.Parent.Number}: {each.State} "
                + $"{each.Granted} {each.Requested} {each.Token.Value}"));
        Assert.Equal(s_range, given.Locks[2].Range);
    }
}
