using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Cluster.Tests.DevCluster;

namespace Cluster.Packaging.Tests;

/// <summary>Finds a forgotten refresh of the lock files before the workflows do, without a restore and with any SDK.</summary>
public sealed partial class LockFileTests
{
    private static readonly string s_root = RepositoryLayout.Root;

    [Fact]
    public void Every_project_has_a_lock_file_with_its_references_at_the_central_versions()
    {
        Dictionary<string, string> central = XDocument.Load(Path.Combine(s_root, "Directory.Packages.props"))
            .Descendants("PackageVersion").ToDictionary(Include, each => each.Attribute("Version")!.Value);
        string[] projects = [.. ProjectPath().Matches(File.ReadAllText(Path.Combine(s_root, "Cluster.sln")))
            .Select(path => path.Value.Replace('\\', '/'))];
        Assert.Contains("api/Server/Cluster.Api.Server.csproj", projects);

        string[] findings =
        [
            .. from project in projects
               from difference in Differences(Path.Combine(s_root, project), central)
               select $"{project}: {difference}",
        ];

        Assert.True(findings.Length == 0, $"Run 'dotnet restore --force-evaluate':\n{string.Join('\n', findings)}");
    }

    private static IEnumerable<string> Differences(string project, Dictionary<string, string> central)
    {
        string folder = Path.GetDirectoryName(project)!, file = Path.Combine(folder, "packages.lock.json");
        if (!File.Exists(file))
        {
            return ["it has no lock file"];
        }

        var options = new JsonNodeOptions { PropertyNameCaseInsensitive = true };
        JsonObject locked = JsonNode.Parse(File.ReadAllText(file), options)!["dependencies"]!["net11.0"]!.AsObject();
        XDocument references = XDocument.Load(project);
        return
        [
            .. from package in central
               let requested = (string?)locked[package.Key]?["requested"]
               where requested is not null && LowestOf(requested) != LowestOf(package.Value)
               select $"{package.Key} is locked at {requested}, not {package.Value}",
            .. from package in references.Descendants("PackageReference").Select(Include)
               where (string?)locked[package]?["type"] != "Direct"
               select $"{package} is not locked",
            .. from reference in references.Descendants("ProjectReference")
               where (string?)reference.Attribute("ReferenceOutputAssembly") != "false"
               let name = AssemblyOf(Path.Combine(folder, Include(reference)))
               where !locked.ContainsKey(name)
               select $"the project {name} is not locked",
        ];
    }

    private static string Include(XElement item) => item.Attribute("Include")!.Value;

    private static string LowestOf(string range) => range.Trim('[', ']').Split(',')[0];

    private static string AssemblyOf(string project) =>
        XDocument.Load(project).Descendants("AssemblyName").SingleOrDefault()?.Value ?? Path.GetFileNameWithoutExtension(project);

    [GeneratedRegex(@"[^""]+\.csproj")]
    private static partial Regex ProjectPath();
}
