using Cluster.Membership;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A release, which <c>build.sh</c> builds from git history into <c>artifacts/releases/COMMIT</c>.</summary>
internal sealed class ReleasedBuild
{
    private const int NotInHistory = 3;

    private static readonly TimeSpan s_buildTimeout = TimeSpan.FromMinutes(15);

    private readonly string _folder;

    private ReleasedBuild(string release) => _folder = FolderOf(release);

    public ProgramSet Programs => new(
        Program("clusterd"),
        Program("clusterctl"),
        Program("lockd"),
        File.Exists(Program("cluster-workload")) ? Program("cluster-workload") : Program("clusterctl"),
        File.Exists(Program("cluster-dlmd")) ? Program("cluster-dlmd") : null);

    /// <summary>The sample fencing plug-in, compiled against the release's contract.</summary>
    public string PlugIn => Path.Combine(_folder, "acme", "acme.dll");

    public static string FolderOf(string release) => Path.Combine(RepositoryLayout.Root, "artifacts", "releases", release);

    /// <summary>Whether this checkout's feature level shuts the release out. Not every release adds a level.</summary>
    public static bool IsOfLowerLevel(string release) =>
        FeatureLevels.OfRelease(ReleaseHistory.VersionOf(release)) < FeatureLevels.Understood;

    /// <summary>Builds a release unless it is cached; skips the calling test when the history lacks it.</summary>
    public static async Task<ReleasedBuild> GetAsync(string release)
    {
        ProcessResult result =
            await ProcessRunner.RunAsync(Path.Combine(Recordings.Sources, "build.sh"), [release], s_buildTimeout);
        Assert.SkipWhen(result.ExitCode == NotInHistory, result.Error.Trim());
        Assert.True(result.ExitCode == 0, $"The release {release} does not build: {result.Output}{result.Error}");
        return new ReleasedBuild(release);
    }

    /// <summary>Compiles one source file against the assemblies of released programs.</summary>
    /// <param name="source">The file's path from <c>StoredData</c>.</param>
    /// <param name="folder">Where to build.</param>
    /// <param name="name">The assembly's name. That of a test project gives it the internals which that project sees.</param>
    /// <param name="programs">The programs whose assemblies it uses.</param>
    /// <returns>The program, in <paramref name="folder"/>.</returns>
    public async Task<string> CompileAsync(string source, string folder, string name, params string[] programs)
    {
        IEnumerable<string> references = programs
            .SelectMany(program => Directory.GetFiles(Path.Combine(_folder, program), "*.dll"))
            .Where(path => !Path.GetFileName(path).StartsWith("Microsoft.", StringComparison.Ordinal))
            .DistinctBy(Path.GetFileName);
        string project = Path.Combine(Directory.CreateDirectory(folder).FullName, $"{name}.csproj");
        File.Copy(Path.Combine(Recordings.Sources, "StoredData", source), Path.Combine(folder, "Program.cs"));
        await File.WriteAllTextAsync(project, $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <OutputType>Exe</OutputType>
                <ImplicitUsings>enable</ImplicitUsings>
                <DefineConstants>RELEASE_{Path.GetFileName(_folder)}</DefineConstants>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <FrameworkReference Include="Microsoft.AspNetCore.App" />
                <Reference Include="{string.Join(';', references)}" />
              </ItemGroup>
            </Project>
            """);
        await Command.RunAsync(
            "dotnet",
            ["build", project, "-c", "Release", "-nologo", "-v", "quiet", "-nodeReuse:false", "-p:RunAnalyzers=false"],
            s_buildTimeout);
        return Path.Combine(folder, "bin", "Release", "net11.0", name);
    }

    private string Program(string name) => Path.Combine(_folder, name, name);
}
