using System.Text;

namespace Cluster.Recovery.Tests;

public sealed class BackupFileTests : IDisposable
{
    private readonly OldCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_backup_is_its_owners_alone_and_says_what_is_in_it()
    {
        string file = await _cluster.BackupAsync();
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Backup backup = BackupFile.Read(file);
        Assert.Equal((OldCluster.Name, "n1", _cluster.LastIndex), (backup.Head.Cluster, backup.Head.Node, backup.Head.Index));
        BackupContents contents = BackupContents.Of(backup);
        Assert.Equal(["n1", "n2", "n3"], contents.Nodes);
        Assert.Equal(["n1", "n2", "n3"], contents.Voters);
        Assert.Equal(["locks"], contents.Groups);
        Assert.Equal((1, 0UL), (contents.Tokens, contents.Founding));
    }

    [Fact]
    public async Task Any_byte_that_is_changed_and_any_that_is_missing_is_noticed()
    {
        string file = await _cluster.BackupAsync();
        byte[] whole = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        var random = new Random(7);
        for (int round = 0; round < 300; round++)
        {
            byte[] damaged = [.. whole];
            damaged[round < 100 ? round : random.Next(whole.Length)] ^= (byte)(1 << random.Next(8));
            await File.WriteAllBytesAsync(file, damaged, TestContext.Current.CancellationToken);
            Assert.Throws<RecoveryException>(() => BackupFile.Read(file));

            await File.WriteAllBytesAsync(file, whole[..random.Next(whole.Length)], TestContext.Current.CancellationToken);
            Assert.Throws<RecoveryException>(() => BackupFile.Read(file));
        }
    }

    [Fact]
    public async Task A_backup_that_breaks_off_leaves_the_former_one_and_nothing_else()
    {
        string file = await _cluster.BackupAsync();
        byte[] former = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        await Assert.ThrowsAsync<RecoveryException>(() => BackupFile.StoreAsync(file, target => target.WriteAsync(former.AsMemory(0, former.Length / 2)).AsTask()));
        await Assert.ThrowsAsync<IOException>(() => BackupFile.StoreAsync(file, _ => throw new IOException("the daemon is gone")));

        Assert.Equal(former, await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken));
        Assert.Equal([file], Directory.GetFiles(_cluster.Root));
    }

    [Fact]
    public void Something_else_is_no_backup()
    {
        string file = Path.Combine(_cluster.Root, "letter");
        File.WriteAllText(file, string.Concat(Enumerable.Repeat("Dear Ada, ", 50)), Encoding.UTF8);
        Assert.Contains("is not a cluster backup", Assert.Throws<RecoveryException>(() => BackupFile.Read(file)).Message, StringComparison.Ordinal);
    }
}
