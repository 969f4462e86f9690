namespace Cluster.Linux.Tests;

public sealed class AtomicFileTests
{
    [Fact]
    public void A_reader_keeps_the_old_file_and_a_stale_draft_leaves_no_trace() =>
        Assert.All(Enum.GetValues<Durability>(), durability =>
        {
            using var folder = new TemporaryFolder();
            string path = folder["file"];
            AtomicFile.Write(path, "old", durability);
            File.WriteAllText(AtomicFile.DraftOf(path), "left by a crash");
            using StreamReader reader = File.OpenText(path);

            AtomicFile.Write(path, "new", durability);

            Assert.Equal("old", reader.ReadToEnd());
            Assert.Equal("new"u8.ToArray(), File.ReadAllBytes(path));
            Assert.Equal([path], Directory.GetFiles(folder.Path));
        });
}
