using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The values of each released chart work with the current one.</summary>
public sealed class ChartTests
{
    private const string Chart = "helm/cluster";
    private const string Defaults = "values.yaml";

    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    [Fact]
    public Task Values_keep_their_paths_types_and_words() => RecordedNames.AssertKeptInSourceAsync("chart.txt", root =>
        OpenApiNames.Schema("values", JsonElement.Parse(File.ReadAllText(Path.Combine(root, Chart, "values.schema.json")))));

    /// <summary>Helm deletes an object that is no longer rendered under its name.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Released_values_render_the_released_objects_also_over_the_released_defaults(string release)
    {
        using TemporaryFolder recorded =
            await Recordings.UnpackAsync(release, "chart-values.tar.gz", folder => RecordAsync(release, folder));

        // With --reuse-values, the installed chart's defaults take the place of the new chart's, so new sections are absent.
        string current = Path.Combine(RepositoryLayout.Root, Chart);
        await Command.RunAsync("cp", "-R", current, recorded["reused"]);
        File.Copy(recorded[Defaults], recorded[$"reused/{Defaults}"], overwrite: true);

        string[] files = Directory.GetFiles(recorded.Path, "*.yaml");
        Assert.Contains(recorded["five-nodes.yaml"], files);
        foreach (string values in files)
        {
            string[] objects = await File.ReadAllLinesAsync($"{values}.objects");
            Assert.Contains(objects, each => each.StartsWith("StatefulSet ", StringComparison.Ordinal));
            string[][] rendered =
                await Task.WhenAll(Helm.ObjectsAsync(current, values), Helm.ObjectsAsync(recorded["reused"], values));
            Assert.All(rendered, each => RecordedNames.AssertKept(Path.GetFileName(values), objects, each));
        }
    }

    /// <summary>The release's defaults and the values that it was tested with, each with the objects that it rendered.</summary>
    private static async Task<string[]> RecordAsync(string release, TemporaryFolder folder)
    {
        using TemporaryFolder source = await Recordings.CheckOutAsync(release);
        string tested = Assert.Single(Directory.GetDirectories(source["tests"], "values", SearchOption.AllDirectories));
        foreach (string values in Directory.GetFiles(tested).Append(source[$"{Chart}/{Defaults}"]))
        {
            string copy = folder[Path.GetFileName(values)];
            File.Copy(values, copy);
            await File.WriteAllLinesAsync($"{copy}.objects", await Helm.ObjectsAsync(source[Chart], values));
        }

        return [.. Directory.GetFiles(folder.Path).Order(StringComparer.Ordinal)];
    }
}
