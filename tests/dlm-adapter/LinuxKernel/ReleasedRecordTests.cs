using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Posix;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Tests.DevCluster;

namespace Cluster.Locks.LinuxKernel.Tests;

/// <summary>cluster-dlmd reads the POSIX journal and the lock spaces of a released one; see <c>LockRecords.cs.txt</c>.</summary>
public sealed class ReleasedRecordTests
{
    private const string Records = "boot-records.tar.gz";

    private static readonly string[] s_firstSpace =
    [
        "held: Lock 7/100 0-9 shared by 1/5000001 Success",
        "held: Lock 7/100 10-99 exclusive by 1/5000001 Success",
        "decided: Lock 7/100 0-9 shared by 1/5000001 Success",
        "downgraded: Lock 7/100 0-99 exclusive by 1/5000001 Success",
        "asked: Lock 7/200 0-9223372036854775807 exclusive by 2/5000001 waits Success",
    ];

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V070)];

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_snapshot_restores_locks_waiters_and_owed_answers(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);

        Assert.Equal(
            ["space 7 in generation 3", .. s_firstSpace, "answer: Lock 9/100 0-99 exclusive by 1/5000001 NoLocks"],
            Replay(folder["run/journal-snapshot"]));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_journal_is_replayed_to_its_end_and_continued(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);
        string[] rest =
        [
            .. s_firstSpace,
            "space 8 in generation 1",
            "held: Lock 8/300 5-6 exclusive by 3/5000001 Success",
            "answer: Lock 6/200 0-9223372036854775807 exclusive by 2/5000001 waits NoLocks",
        ];

        JournalEntry next = new(EntryKind.Begun, new PlockRecord { Space = 7, First = 5 });
        Assert.Equal(["space 7 in generation 4", .. rest], Replay(folder["run/journal"], next));
        Assert.Equal(["space 7 in generation 5", .. rest], Replay(folder["run/journal"]));
    }

    /// <summary>A record that can't be read counts as empty, and then no mounted file system is adopted.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public void A_released_record_names_each_lock_space_with_its_members(string release)
    {
        using TemporaryFolder folder = ReleaseHistory.Unpack(release, Records);

        ControllerRecord record = new RecordFile(folder["run"]).Load();

        Assert.Equal("192.0.2.1", record.Address);
        Assert.Equal("2 n2 43 13 192.0.2.2", Text(Assert.Single(record.Comms)));
        Assert.Equal(
            ["None", "Joining", "Answering", "Mounted", "Releasing", "Released"], record.Spaces.Select(space => space.Name));
        Assert.All(record.Spaces, space =>
        {
            Assert.Equal((space.Name, 3U, space.Name != "None"), ($"{space.Use}", space.LeaveValue, space.IsAnsweredAhead));
            Assert.Equal(["1 n1 42 12 192.0.2.1", "2 n2 43 13 192.0.2.2"], space.Nodes.Select(Text));
        });

        static string Text(Peer peer) => $"{peer.Node} {peer.Name} {peer.Member} {peer.Incarnation} {peer.Address}";
    }

    /// <summary>Describes the ledger in a journal, and then stores further entries.</summary>
    private static List<string> Replay(string path, params JournalEntry[] further)
    {
        PosixLedger ledger = new(PosixMutation.None);
        using JournalFile file = new(path);
        PosixJournal journal = new(file, ledger);
        List<string> lines = [];
        foreach (SpaceLedger space in ledger.Spaces)
        {
            lines.Add($"space {space.Id} in generation {space.Generation.Value}");
            lines.AddRange(space.Held.All.Select(held => Line("held", held)));
            foreach (PendingRecord pending in space.Unanswered)
            {
                lines.Add(Line(pending.IsDecided ? "decided" : "asked", pending.Record));
                lines.AddRange(pending.Downgraded.Select(held => Line("downgraded", held)));
            }
        }

        lines.AddRange(ledger.LastAnswers.Select(answer => Line("answer", answer)));
        Array.ForEach(further, entry => ledger.Apply(entry));
        Assert.True(journal.TryStore(further));
        return lines;
    }

    private static string Line(string kind, PlockRecord record) =>
        $"{kind}: {record.Operation} {record.Space}/{record.Inode} {record.First}-{record.Last} "
        + $"{(record.IsExclusive ? "exclusive" : "shared")} by {record.Owner}/{record.Process} "
        + $"{(record.Waits ? "waits " : "")}{record.Result}";
}
