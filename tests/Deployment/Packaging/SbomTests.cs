using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;

namespace Cluster.Packaging.Tests;

/// <summary>The checksums and the bill of materials, against the packages that they describe.</summary>
[Tier(Tier.Shipped)]
public sealed class SbomTests(BuiltPackages packages)
{
    private static readonly Dictionary<string, (string Project, string[] Runtimes)> s_programs = new()
    {
        ["cluster-dlmd"] = ("dlm-adapter/LinuxKernel", ["NETCore.App.Runtime.NativeAOT"]),
        ["clusterctl"] = ("api/Cli", ["NETCore.App.Runtime.NativeAOT"]),
        ["clusterctl-lock"] = ("api/Lock", ["NETCore.App.Runtime.NativeAOT"]),
        ["clusterd"] = ("api/Server", ["AspNetCore.App.Runtime", "NETCore.App.Runtime.NativeAOT"]),
        ["clusterd-plugins"] = ("fencing-agents/PlugInHost", ["NETCore.App.Runtime"]),
        ["lockd"] = ("dlm-adapter/UserSpace/Server", ["AspNetCore.App.Runtime", "NETCore.App.Runtime.NativeAOT"]),
    };

    [Fact]
    public async Task The_checksums_cover_the_packages_and_the_SBOM()
    {
        (string programs, string plugIns, _) = await packages.GetAsync();
        string[] lines = File.ReadAllLines(Path.Combine(Path.GetDirectoryName(programs)!, "SHA256SUMS"));

        Assert.All(
            [programs, plugIns, SbomOf(programs), WheelOf(programs)],
            file => Assert.Contains($"{HashOf(File.ReadAllBytes(file))}  {Path.GetFileName(file)}", lines));
    }

    [Fact]
    public async Task The_SBOM_names_each_program_with_its_libraries_and_runtime()
    {
        string programs = (await packages.GetAsync()).Programs;
        UnpackedPackage root = await packages.ProgramsAsync(), host = await packages.PlugInsAsync();
        JsonNode sbom = JsonNode.Parse(File.ReadAllText(SbomOf(programs)))!;
        Dictionary<string, JsonNode> components = sbom["components"]!.AsArray()
            .ToDictionary(each => (string)each!["bom-ref"]!, each => each!);
        Dictionary<string, JsonNode[]> contents = sbom["dependencies"]!.AsArray().ToDictionary(
            each => (string)each!["ref"]!,
            each => each!["dependsOn"]!.AsArray().Select(part => components[(string)part!]).ToArray());

        Assert.Equal(
            s_programs.Keys.Append("clusterd-client").Order(StringComparer.Ordinal),
            contents["cluster"].Select(each => (string)each["name"]!));
        Assert.All(
            [WheelOf(programs), Directory.GetFiles(root["usr/share/clusterd/python"]).Single()],
            wheel => Assert.Equal(
                HashOf(File.ReadAllBytes(wheel)), (string?)components["clusterd-client"]["hashes"]![0]!["content"]));
        Assert.All(components.Values, each => Assert.NotEmpty(each["licenses"]!.AsArray()));
        foreach ((string name, (string project, string[] runtimes)) in s_programs)
        {
            byte[] program = File.ReadAllBytes((name == "clusterd-plugins" ? host : root)[$"usr/lib/clusterd/{name}"]);
            ILookup<string, JsonNode> parts = contents[name].ToLookup(each => (string)each["type"]!);
            Assert.Equal(HashOf(program), (string?)components[name]["hashes"]![0]!["content"]);
            Assert.Equal(
                LibrariesOf(project, name).Order(StringComparer.Ordinal),
                parts["library"].Select(each => $"{each["name"]}/{each["version"]}").Order(StringComparer.Ordinal));
            Assert.Equal(
                runtimes.Select(each => $"Microsoft.{each}.linux-x64"), parts["framework"].Select(each => (string)each["name"]!));
            Assert.All(parts["framework"], runtime => Assert.True(
                program.AsSpan().IndexOf(Encoding.ASCII.GetBytes($"{runtime["version"]}")) >= 0,
                $"{name} does not contain the version {runtime["version"]} of {runtime["name"]}"));
        }
    }

    private static string SbomOf(string package) => package.Replace("_amd64.deb", ".cdx.json", StringComparison.Ordinal);

    private static string WheelOf(string package) => Directory.GetFiles(Path.GetDirectoryName(package)!, "*.whl").Single();

    private static string HashOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    /// <summary>The packages from which the development build loads assemblies: a source that the SBOM does not use.</summary>
    private static string[] LibrariesOf(string project, string name)
    {
        string folder = Path.Combine(RepositoryLayout.Root, project, "bin", RepositoryLayout.Configuration, "net11.0");
        JsonNode deps = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, $"{name}.deps.json")))!;
        return
        [
            .. from library in deps["targets"]!.AsObject().Single().Value!.AsObject()
               where library.Value!["runtime"] is not null && (string?)deps["libraries"]![library.Key]!["type"] == "package"
               select library.Key,
        ];
    }
}
