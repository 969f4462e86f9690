namespace Cluster.Integration.Tests.Release;

/// <summary>Compares a list of public names, one a line, with the list of every release.</summary>
internal static class RecordedNames
{
    /// <summary>Fails, naming them, when recorded lines are gone. Additional lines pass.</summary>
    /// <param name="file">The name of the recorded list.</param>
    /// <param name="list">Makes the list from a set of programs.</param>
    public static async Task AssertKeptAsync(string file, Func<ProgramSet, Task<IEnumerable<string>>> list) =>
        AssertKept(file, await ReadAsync(file, release => list(release.Programs)), await list(ProgramSet.Current));

    public static void AssertKept(string file, string[] recorded, IEnumerable<string> current)
    {
        string[] gone = [.. recorded.Except(current)];
        Assert.True(
            gone.Length == 0,
            $"Released names ({file}) are gone or have changed. Restore them; new ones may be added:\n{string.Join('\n', gone)}");
    }

    /// <summary>The lines of all releases.</summary>
    public static async Task<string[]> ReadAsync(string file, Func<ReleasedBuild, Task<IEnumerable<string>>> list)
    {
        List<string> lines = [];
        foreach (string release in Recordings.Releases)
        {
            lines.AddRange(await File.ReadAllLinesAsync(await Recordings.FindAsync(release, file, RecordAsync)));
        }

        Assert.NotEmpty(lines);
        return [.. lines.Distinct()];

        async Task RecordAsync(ReleasedBuild build, string path) =>
            await File.WriteAllLinesAsync(path, (await list(build)).Distinct().Order(StringComparer.Ordinal));
    }
}
