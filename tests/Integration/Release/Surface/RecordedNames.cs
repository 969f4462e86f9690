using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Compares a list of public names, one a line, with the list of every release.</summary>
internal static class RecordedNames
{
    /// <summary>Fails, naming them, when recorded lines are gone. Additional lines pass.</summary>
    /// <param name="file">The name of the recorded list.</param>
    /// <param name="list">Makes the list from a set of programs.</param>
    public static async Task AssertKeptAsync(string file, Func<ProgramSet, Task<IEnumerable<string>>> list) =>
        AssertKept(file, await ReadAsync(file, list), await list(ProgramSet.Current));

    /// <summary>The same, for a list that is made from the files below the top of a checkout.</summary>
    public static Task AssertKeptInSourceAsync(string file, Func<string, IEnumerable<string>> list) =>
        AssertKeptInSourceAsync(file, ReleaseHistory.V060, root => Task.FromResult(list(root)));

    /// <summary>The same, for names that the releases before <paramref name="since"/> do not have.</summary>
    public static async Task AssertKeptInSourceAsync(string file, string since, Func<string, Task<IEnumerable<string>>> list)
    {
        string[] recorded = await ReadEachAsync(file, since, async release =>
        {
            using TemporaryFolder source = await Recordings.CheckOutAsync(release);
            return [.. await list(source.Path)];
        });
        AssertKept(file, recorded, await list(RepositoryLayout.Root));
    }

    public static void AssertKept(string file, string[] recorded, IEnumerable<string> current)
    {
        string[] gone = [.. recorded.Except(current)];
        Assert.True(
            gone.Length == 0,
            $"Released names ({file}) are gone or have changed. Restore them; new ones may be added:\n{string.Join('\n', gone)}");
    }

    /// <summary>The lines of all releases.</summary>
    public static Task<string[]> ReadAsync(string file, Func<ProgramSet, Task<IEnumerable<string>>> list) =>
        ReadEachAsync(file, ReleaseHistory.V060, async release => await list((await ReleasedBuild.GetAsync(release)).Programs));

    private static async Task<string[]> ReadEachAsync(string file, string since, Func<string, Task<IEnumerable<string>>> list)
    {
        List<string> lines = [];
        foreach (string release in ReleaseHistory.Since(since))
        {
            string[] own = await File.ReadAllLinesAsync(await Recordings.FindAsync(release, file, async path =>
                await File.WriteAllLinesAsync(path, (await list(release)).Distinct().Order(StringComparer.Ordinal))));
            Assert.NotEmpty(own);
            lines.AddRange(own);
        }

        return [.. lines.Distinct()];
    }
}
