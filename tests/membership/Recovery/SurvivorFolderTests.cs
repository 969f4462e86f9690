using System.Net;
using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Runtime.Links;
using Cluster.Storage;
using Google.Protobuf;

namespace Cluster.Recovery.Tests;

public sealed class SurvivorFolderTests : IDisposable
{
    private static readonly DateTimeOffset s_now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);
    private readonly OldCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_look_tells_who_knows_more_and_changes_nothing()
    {
        string more = _cluster.Folder(1);
        string less = _cluster.Folder(2, entries: 5);
        string later = _cluster.Folder(3, entries: 4, term: 9);
        string[] before = Contents(more);
        SurvivorReport[] reports = [SurvivorFolder.Look(more), SurvivorFolder.Look(less), SurvivorFolder.Look(later)];

        Assert.Equal(before, Contents(more));
        Assert.Equal((OldCluster.Name, "n1", _cluster.LastIndex, 3UL), (reports[0].Cluster, reports[0].Name, reports[0].LastIndex, reports[0].LastTerm));
        Assert.Equal(["n2", "n3"], reports[0].Others);
        Assert.True(reports[1].KnowsLessThan(reports[0]) && !reports[0].KnowsLessThan(reports[1]));

        // What a later leader has written goes before any number of entries of an earlier one (Raft section 5.4.1).
        Assert.True(reports[0].KnowsLessThan(reports[2]));
        Assert.False(reports[0].KnowsLessThan(reports[0]));
    }

    [Fact]
    public void The_survivor_becomes_the_only_voter_and_what_was_there_is_kept()
    {
        string folder = _cluster.Folder(1);
        RecoveredLog before = WalInspector.Load(folder);
        SurvivorRecovery done = SurvivorFolder.Recover(folder, "ann", 5, s_now);

        RecoveredLog after = WalInspector.Load(folder);
        Assert.Equal([new NodeId(1)], after.Snapshot!.Meta.Configuration.Voters);
        Assert.Equal((done.Start, 0), (after.Snapshot.Meta.Index.Value, after.Entries.Count));
        Assert.True(after.HardState.Term.Value > 1UL << 31 && after.HardState.VotedFor.IsNone);
        Assert.Equal(["n2", "n3"], done.Unproven);
        Assert.Equal(before.Entries.Select(entry => entry.Index), WalInspector.Load(done.FormerLog).Entries.Select(entry => entry.Index));
        Assert.True(SurvivorFolder.Look(folder).IsOnlyVoter);
        Assert.Contains("already prepared", Assert.Throws<RecoveryException>(() => SurvivorFolder.Recover(folder, "ann", 6, s_now)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 5UL, 0)]
    [InlineData(false, 5UL, 2)]
    [InlineData(false, 0x524A000005UL, 2)]
    public void Only_a_confirmation_that_all_have_stopped_releases_and_invites_them(bool allStopped, ulong mark, int unproven)
    {
        string folder = _cluster.Folder(1);

        SurvivorRecovery done = SurvivorFolder.Recover(folder, "ann", mark, s_now, allStopped: allStopped);

        Founding founding = Founding.In(WalInspector.Load(folder).Snapshot!.State);
        Assert.Equal((1UL, allStopped, unproven), (founding.Number, founding.InvitesFormerNodes, done.Unproven.Count));
    }

    [Fact]
    public void The_initial_members_of_a_grown_cluster_do_not_empty_their_logs_by_themselves()
    {
        string folder = _cluster.Folder(1);

        PeersFile.Write(PeersFile.Of(folder), [new NodePeer(new NodeId(4), "n4", "127.0.0.1", 4)]);

        Assert.False(Rejoining.IsSafe(folder, new NodeId(1)));
        Assert.True(Rejoining.IsSafe(folder, new NodeId(4)));
    }

    [Fact]
    public void The_only_initial_member_does_not_empty_its_log_by_itself()
    {
        string folder = _cluster.Folder(1);
        Assert.True(Rejoining.IsSafe(folder, new NodeId(1)));

        FoundersFile.Write(folder, OldCluster.Founders.Take(1));

        Assert.False(Rejoining.IsSafe(folder, new NodeId(1)));
        Assert.True(Rejoining.IsSafe(folder, new NodeId(2)));
    }

    [Fact]
    public void Whoever_recovers_a_second_survivor_names_the_first_founding_and_uses_none_of_its_numbers()
    {
        SurvivorRecovery first = SurvivorFolder.Recover(_cluster.Folder(1), "ann", 5, s_now);
        string folder = _cluster.Folder(3);
        SurvivorRecovery second = SurvivorFolder.Recover(folder, "ann", 6, s_now, after: first.Founding);
        Assert.Equal((1UL, 2UL), (first.Founding, second.Founding));
        Assert.Equal(first.Start * 2, second.Start);

        // Once it has run, an earlier one can't be the last.
        using (WriteAheadLog log = WriteAheadLog.Open(OldCluster.OptionsOf(folder), out RecoveredLog recovered))
        {
            log.Write([LogWrite.Append(1, [new LogEntry(new LogIndex(second.Start + 1), recovered.HardState.Term, EntryKind.Command, new Command().ToByteArray())])]);
            log.Sync();
        }

        Assert.Contains("can't be the last", Assert.Throws<RecoveryException>(() => SurvivorFolder.Recover(folder, "ann", 7, s_now, after: 1)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("copying")]
    [InlineData("copied")]
    [InlineData("snapshot-saved")]
    [InlineData("term-written")]
    public void Interrupted_at_any_step_it_is_as_it_was_and_can_be_run_again(string after)
    {
        string folder = _cluster.Folder(1);
        string[] entries = Entries(folder);
        Interrupt(folder, after);

        Assert.Equal(entries, Entries(folder));
        Assert.Equal(["n1", "n2", "n3"], SurvivorFolder.Look(folder).Voters);
        SurvivorRecovery done = SurvivorFolder.Recover(folder, "ann", 5, s_now);
        Assert.Equal(entries, Entries(done.FormerLog));
        Assert.Equal(1UL, OldCluster.FoundingIn(folder));
        Assert.Equal([done.FormerLog], Directory.GetDirectories(folder, "before-recovery-*"));
    }

    [Fact]
    public void It_can_be_undone_by_putting_the_kept_log_back()
    {
        string folder = _cluster.Folder(1);
        string[] entries = Entries(folder);
        SurvivorRecovery done = SurvivorFolder.Recover(folder, "ann", 5, s_now);
        Directory.Delete(DataDirectory.LogOf(folder), recursive: true);
        Directory.Move(DataDirectory.LogOf(done.FormerLog), DataDirectory.LogOf(folder));
        Assert.Equal(entries, Entries(folder));
        using WriteAheadLog log = WriteAheadLog.Open(OldCluster.OptionsOf(folder), out RecoveredLog recovered);
        Assert.Equal(entries.Length, recovered.Entries.Count);
    }

    [Fact]
    public void The_folder_of_a_running_daemon_is_refused()
    {
        string folder = _cluster.Folder(1);
        string[] before = Contents(folder);
        using (WriteAheadLog.Open(OldCluster.OptionsOf(folder), out _))
        {
            Assert.NotNull(SurvivorFolder.Look(folder).InUseBy);
            Assert.Contains("stop it first", Assert.Throws<RecoveryException>(() => SurvivorFolder.Recover(folder, "ann", 5, s_now)).Message, StringComparison.Ordinal);
        }

        Assert.Equal(before, Contents(folder));
    }

    [Fact]
    public void A_damaged_log_a_folder_that_was_overtaken_and_one_that_is_none_are_refused()
    {
        string damaged = _cluster.Folder(1);
        string segment = Directory.GetFiles(DataDirectory.LogOf(damaged), "wal-*.log").Single();
        byte[] bytes = File.ReadAllBytes(segment);
        bytes[4200] ^= 1;
        File.WriteAllBytes(segment, bytes);
        Assert.Contains("damaged", Assert.Throws<RecoveryException>(() => SurvivorFolder.Look(damaged)).Message, StringComparison.Ordinal);
        Assert.Contains("damaged", Assert.Throws<RecoveryException>(() => SurvivorFolder.Recover(damaged, "ann", 5, s_now)).Message, StringComparison.Ordinal);

        string overtaken = _cluster.Folder(2);
        DataDirectory.NoteOvertaken(overtaken, "the cluster went on");
        Assert.Contains("the cluster went on", Assert.Throws<RecoveryException>(() => SurvivorFolder.Look(overtaken)).Message, StringComparison.Ordinal);

        Assert.Throws<FileNotFoundException>(() => SurvivorFolder.Look(_cluster.Root));
        Assert.Throws<DirectoryNotFoundException>(() => SurvivorFolder.Recover(Path.Combine(_cluster.Root, "none"), "ann", 5, s_now));
        string empty = Directory.CreateDirectory(Path.Combine(_cluster.Root, "empty")).FullName;
        DataDirectory.Mark(empty, OldCluster.Name, new NodeId(3));
        Assert.Throws<FileNotFoundException>(() => SurvivorFolder.Recover(empty, "ann", 5, s_now));
        Assert.False(Directory.Exists(DataDirectory.LogOf(empty)));
    }

    [Fact]
    public async Task Whose_daemon_answers_is_not_gone()
    {
        string folder = _cluster.Folder(1);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        int port = ((IPEndPoint)listener.LocalEndpoint).Port;
        PeersFile.Write(PeersFile.Of(folder), [Peer(1, port), Peer(2, port), Peer(3, FreePorts.Take())]);
        Assert.Equal([$"n2 at 127.0.0.1:{port}"], await SurvivorFolder.FindRunningAsync(folder, TestContext.Current.CancellationToken));

        static NodePeer Peer(uint node, int port) => new(new NodeId(node), $"n{node}", "127.0.0.1", port);
    }

    /// <summary>Does what comes before the step that decides, up to one of its parts.</summary>
    private static void Interrupt(string folder, string after)
    {
        if (after == "copying")
        {
            string unfinished = Directory.CreateDirectory(Path.Combine(folder, "before-recovery-8.unfinished", "log")).FullName;
            File.WriteAllText(Path.Combine(unfinished, "wal-0000000000000001.log"), "half");
            return;
        }

        RecoveredLog recovered;
        using WriteAheadLog log = WriteAheadLog.Open(OldCluster.OptionsOf(folder), out recovered);
        (byte[] state, LogIndex last) = Refounding.StateOf(FoundersFile.Read(folder), recovered);
        FormerLog.Keep(folder, last);
        if (after == "copied")
        {
            return;
        }

        RefoundedState begun = Refounding.Begin(state, new RefoundingPlan { Founding = Founding.Of(1, 4), Voters = [new(1)], Survivor = new(1), Who = "ann" });
        Term term = Terms.FarAbove(recovered.HardState.Term);
        log.Snapshots.Save(new Snapshot(new SnapshotMeta(begun.Index, term, begun.Configuration, begun.Bytes.Length, Crc32C.Of(begun.Bytes)), begun.Bytes));
        if (after == "term-written")
        {
            log.Write([LogWrite.SaveHardState(1, new HardState(term, NodeId.None))]);
            log.Sync();
        }
    }

    private static string[] Entries(string folder) => [.. WalInspector.Load(folder).Entries.Select(entry => $"{entry.Index} {entry.Term} {Convert.ToHexString(entry.Payload.Span)}")];

    private static string[] Contents(string folder) => [.. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) is not ("lock" or "wal-next.tmp"))
        .Order(StringComparer.Ordinal).Select(file => $"{file} {new FileInfo(file).Length}")];
}
