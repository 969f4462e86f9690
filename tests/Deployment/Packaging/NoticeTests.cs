using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Cluster.Tests.DevCluster;

namespace Cluster.Packaging.Tests;

/// <summary>Libraries are compiled into the shipped programs, so their notices must be shipped beside them.</summary>
public sealed partial class NoticeTests
{
    private static readonly string[] s_shipped =
        ["api/Server", "api/Cli", "dlm-adapter/UserSpace/Server", "dlm-adapter/LinuxKernel", "fencing-agents/PlugInHost"];

    [Fact]
    public void Every_library_of_a_shipped_program_has_a_notice_with_its_license()
    {
        string notices = File.ReadAllText(Path.Combine(RepositoryLayout.Root, "packaging/THIRD-PARTY-NOTICES"));
        (string Name, string License)[] libraries = [.. s_shipped.SelectMany(LibrariesOf).Distinct()];
        Assert.Contains(("DotNext.Net.Cluster", "MIT"), libraries);
        Assert.All(libraries, library =>
        {
            Match notice = Assert.Single(Notice().Matches(notices), each => each.Groups["names"].Value.Split(' ')
                .Any(name => $"{library.Name}.".StartsWith($"{name}.", StringComparison.Ordinal)));
            Assert.Equal(library.License, notice.Groups["license"].Value);
            Assert.Contains($"\n== {library.License}\n", notices, StringComparison.Ordinal);
        });
    }

    /// <summary>The restored packages that bring code to run, each with the license that it declares.</summary>
    private static IEnumerable<(string Name, string License)> LibrariesOf(string project)
    {
        using JsonDocument assets = JsonDocument.Parse(
            File.ReadAllText(Path.Combine(RepositoryLayout.Root, project, "obj/project.assets.json")));
        string cache = assets.RootElement.GetProperty("packageFolders").EnumerateObject().First().Name;
        JsonElement target = assets.RootElement.GetProperty("targets").EnumerateObject().First().Value;
        foreach (JsonProperty library in target.EnumerateObject())
        {
            if (library.Value.GetProperty("type").GetString() == "package" && library.Value.TryGetProperty("runtime", out _))
            {
                string folder = Path.Combine(cache, library.Name.ToLowerInvariant());
                XDocument package = XDocument.Load(Directory.GetFiles(folder, "*.nuspec").Single());
                string license = package.Descendants().Single(each => each.Name.LocalName == "license").Value;
                yield return (library.Name.Split('/')[0], license);
            }
        }
    }

    [GeneratedRegex("Packages: (?<names>.+)\\nCopyright .+\\nLicense: (?<license>.+)")]
    private static partial Regex Notice();
}
