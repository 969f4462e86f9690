using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Storage;

namespace Cluster.Recovery.Tests;

public sealed class FreshFolderTests : IDisposable
{
    private readonly OldCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task All_founders_begin_with_equal_states_and_ask_each_other_before_they_take_part()
    {
        Backup backup = BackupFile.Read(await _cluster.BackupAsync());
        List<Restoration> made = [];
        foreach (string node in new[] { "n1", "n2", "n3" })
        {
            made.Add(FreshFolder.Make(New(node), backup, Options(node)));
        }

        Assert.Single(made.Select(each => each.Mark).Distinct());
        Assert.Equal([1U, 2U, 3U], made.Select(each => each.Node));
        RecoveredLog[] logs = [.. made.Select(each => WalInspector.Load(New($"n{each.Node}")))];
        Assert.All(logs, log => Assert.Equal(logs[0].Snapshot!.State.ToArray(), log.Snapshot!.State.ToArray()));

        // A log without a term is that of a founder (RaftNode.Founding.cs).
        Assert.All(logs, log => Assert.Equal((default(HardState), 0), (log.HardState, log.Entries.Count)));
        Assert.Equal((OldCluster.Name, new NodeId(2)), DataDirectory.OwnerOf(New("n2")));
        Assert.Equal(OldCluster.Founders.Select(node => node.Name), FoundersFile.Read(New("n2")).Select(node => node.Name));
        SavedState state = OldCluster.StateIn(New("n3"));
        Assert.Equal((4UL, "t1"), (OldCluster.FoundingIn(New("n3")), Assert.Single(state.Tokens).Id));
        Assert.True(Assert.Single(state.Groups).Generation > 4 * Founding.GenerationsLeftOut);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("trial", true)]
    public async Task A_trial_has_no_device_that_switches_off_the_real_machines(string? name, bool isDisabled)
    {
        var device = new FenceDeviceConfig { Name = "cloud", Agent = "exec", Level = 1, Targets = new TargetSelector { Names = { "n2" } } };
        _cluster.Add(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });
        FreshFolder.Make(New("n1"), BackupFile.Read(await _cluster.BackupAsync()), Options("n1") with { Cluster = name });
        Assert.Equal(isDisabled, Assert.Single(OldCluster.StateIn(New("n1")).Devices).Config.Disabled);
    }

    [Fact]
    public async Task Founders_that_are_given_other_words_go_by_other_marks()
    {
        Backup backup = BackupFile.Read(await _cluster.BackupAsync());
        string[] marks =
        [
            FreshFolder.Make(New("a"), backup, Options("n1")).Mark,
            FreshFolder.Make(New("b"), backup, Options("n1") with { Stopped = ["n1"] }).Mark,
            FreshFolder.Make(New("c"), backup, Options("n1") with { Founders = ["n1", "n2"] }).Mark,
            FreshFolder.Make(New("d"), backup, Options("n1") with { Cluster = "green" }).Mark,
        ];
        Assert.Equal(4, marks.Distinct().Count());
        Assert.Equal(("green", new NodeId(1)), DataDirectory.OwnerOf(New("d")));
    }

    [Fact]
    public async Task Restored_twice_from_one_backup_the_second_founding_uses_no_number_of_the_first()
    {
        Backup backup = BackupFile.Read(await _cluster.BackupAsync());
        Restoration first = FreshFolder.Make(New("first"), backup, Options("n1"));
        Restoration second = FreshFolder.Make(New("second"), backup, Options("n1") with { After = first.Founding });
        Assert.Equal((4UL, 8UL), (first.Founding, second.Founding));
        Assert.Equal(second.Founding, OldCluster.FoundingIn(New("second")));
        ulong[] generations = [.. new[] { "first", "second" }.Select(folder => Assert.Single(OldCluster.StateIn(New(folder)).Groups).Generation)];
        Assert.Equal(generations[0] + (4 * Founding.GenerationsLeftOut), generations[1]);

        Assert.Contains("no recovery number is left", Assert.Throws<RecoveryException>(() => FreshFolder.Make(New("x"), backup, Options("n1") with { After = ulong.MaxValue })).Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(New("x")));
    }

    [Fact]
    public async Task A_folder_that_holds_something_is_refused_and_stays_as_it_is()
    {
        Backup backup = BackupFile.Read(await _cluster.BackupAsync());
        string used = _cluster.Folder(2);
        string[] before = Directory.GetFileSystemEntries(used, "*", SearchOption.AllDirectories);
        Assert.Contains("is not empty", Assert.Throws<RecoveryException>(() => FreshFolder.Make(used, backup, Options("n2"))).Message, StringComparison.Ordinal);
        Assert.Equal(before, Directory.GetFileSystemEntries(used, "*", SearchOption.AllDirectories));

        FreshFolder.Make(New("n1"), backup, Options("n1"));
        Assert.Throws<RecoveryException>(() => FreshFolder.Make(New("n1"), backup, Options("n1")));
    }

    [Fact]
    public async Task What_was_interrupted_is_no_data_folder_and_is_made_anew()
    {
        Backup backup = BackupFile.Read(await _cluster.BackupAsync());
        FreshFolder.Make(New("n1"), backup, Options("n1"));

        // All but the last step.
        File.Delete(Path.Combine(New("n1"), "identity"));
        File.WriteAllText(Path.Combine(New("n1"), "restoring"), "");
        Assert.Throws<InvalidOperationException>(() => DataDirectory.Claim(New("n1"), OldCluster.Name, new NodePeer(new NodeId(1), "n1", "127.0.0.1", 1)));

        FreshFolder.Make(New("n1"), backup, Options("n1"));
        DataDirectory.Claim(New("n1"), OldCluster.Name, new NodePeer(new NodeId(1), "n1", "127.0.0.1", 1));
        Assert.False(File.Exists(Path.Combine(New("n1"), "restoring")));
    }

    [Fact]
    public async Task Nodes_that_the_backup_does_not_know_and_one_that_does_not_begin_are_refused()
    {
        Backup backup = BackupFile.Read(await _cluster.BackupAsync());
        Assert.Contains("no node n9", Assert.Throws<RecoveryException>(() => FreshFolder.Make(New("x"), backup, Options("n9"))).Message, StringComparison.Ordinal);
        Assert.Contains("no node n8", Assert.Throws<RecoveryException>(() => FreshFolder.Make(New("x"), backup, Options("n1") with { Stopped = ["n8"] })).Message, StringComparison.Ordinal);
        Assert.Contains(
            "is not an initial member", Assert.Throws<RecoveryException>(() => FreshFolder.Make(New("x"), backup, Options("n3") with { Founders = ["n1", "n2"] })).Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(New("x")));
    }

    private static RestoreOptions Options(string node) => new() { Node = node, Who = "ann" };

    private string New(string name) => Path.Combine(_cluster.Root, "new", name);
}
