using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The latest release, built from the repository's history and cached in <c>artifacts/releases/COMMIT</c>.</summary>
internal sealed class ReleasedBuild
{
    /// <summary>The commit of the latest release.</summary>
    public const string Commit = "d00cff16";

    private static readonly TimeSpan s_buildTimeout = TimeSpan.FromMinutes(15);
    private static readonly Lazy<Task<ReleasedBuild?>> s_build = new(FindOrBuildAsync);

    /// <summary>The projects at their paths in that commit, each with the name of its folder in the cache.</summary>
    private static readonly (string Project, string Name)[] s_projects =
    [
        ("api/Server/Cluster.Api.Server.csproj", "clusterd"),
        ("api/Cli/Cluster.Api.Cli.csproj", "clusterctl"),
        ("dlm-adapter/UserSpace/Server/Cluster.Locks.UserSpace.Server.csproj", "lockd"),
        ("tests/Workload/Cluster.Tests.Workload.csproj", "cluster-workload"),
        ("docs/samples/acme-fencing/acme.csproj", "acme"),
    ];

    private readonly string _folder;

    private ReleasedBuild(string folder) => _folder = folder;

    public ProgramSet Programs =>
        new(Program("clusterd"), Program("clusterctl"), Program("lockd"), Program("cluster-workload"));

    /// <summary>The sample fencing plug-in, compiled against the release's contract.</summary>
    public string PlugIn => Path.Combine(_folder, "acme", "acme.dll");

    /// <summary>The release's <c>docs/metrics.md</c>.</summary>
    public string MetricsPage => Path.Combine(_folder, "metrics.md");

    /// <summary>Builds the release unless it is cached; skips the calling test when the history lacks it.</summary>
    public static async Task<ReleasedBuild> GetAsync()
    {
        ReleasedBuild? build = await s_build.Value;
        Assert.SkipWhen(build is null, $"the release {Commit} is not in this checkout's git history: use a full clone");
        return build;
    }

    /// <summary>Compiles one source file against the libraries of the released daemon.</summary>
    /// <returns>The program, in <paramref name="folder"/>.</returns>
    public async Task<string> CompileAsync(string source, string folder)
    {
        Directory.CreateDirectory(folder);
        File.Copy(source, Path.Combine(folder, "Program.cs"));
        await BuildAsync(Path.Combine(folder, "program.csproj"), "Exe", $"""
            <FrameworkReference Include="Microsoft.AspNetCore.App" />
            <Compile Include="Program.cs" />
            <Reference Include="{_folder}/clusterd/Cluster.*.dll" />
            """);
        return Path.Combine(OutputOf(folder), "program");
    }

    private static async Task<ReleasedBuild?> FindOrBuildAsync()
    {
        string cache = Path.Combine(RepositoryLayout.Root, "artifacts", "releases", Commit);
        if (Directory.Exists(cache))
        {
            return new ReleasedBuild(cache);
        }

        string[] find = ["-C", RepositoryLayout.Root, "cat-file", "-e", $"{Commit}^{{commit}}"];
        if (!Cluster.Tests.Support.Programs.Installed("git")
            || (await ProcessRunner.RunAsync("git", find, Eventually.Deadline)).ExitCode != 0)
        {
            return null;
        }

        using TemporaryFolder work = new();
        string source = Directory.CreateDirectory(work["source"]).FullName;
        await Command.RunAsync("git", "-C", RepositoryLayout.Root, "archive", "--output", work["source.tar"], Commit);
        await Command.RunAsync("tar", "-xf", work["source.tar"], "-C", source);
        await BuildAsync(work["all.csproj"], "Library", string.Concat(s_projects.Select(each =>
            $"""<ProjectReference Include="source/{each.Project}" ReferenceOutputAssembly="false" Private="false" />""")));

        // Renamed into place, so that an interrupted run leaves no half-filled cache.
        string staging = Directory.CreateDirectory($"{cache}.{Environment.ProcessId}").FullName;
        foreach ((string project, string name) in s_projects)
        {
            string output = OutputOf(Path.GetDirectoryName(Path.Combine(source, project))!);
            await Command.RunAsync("cp", "-R", output, Path.Combine(staging, name));
        }

        File.Copy(Path.Combine(source, "docs", "metrics.md"), Path.Combine(staging, "metrics.md"));
        try
        {
            Directory.Move(staging, cache);
        }
        catch (IOException) when (Directory.Exists(cache))
        {
            // Another test process built it meanwhile.
            Directory.Delete(staging, recursive: true);
        }

        return new ReleasedBuild(cache);
    }

    private static async Task BuildAsync(string project, string outputType, string items)
    {
        await File.WriteAllTextAsync(project, $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <OutputType>{outputType}</OutputType>
                <ImplicitUsings>enable</ImplicitUsings>
                <EnableDefaultItems>false</EnableDefaultItems>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>{items}</ItemGroup>
            </Project>
            """);
        await Command.RunAsync(
            "dotnet",
            ["build", project, "-c", "Release", "-nologo", "-v", "quiet", "-nodeReuse:false", "-p:RunAnalyzers=false"],
            s_buildTimeout);
    }

    private static string OutputOf(string projectFolder) => Path.Combine(projectFolder, "bin", "Release", "net10.0");

    private string Program(string name) => Path.Combine(_folder, name, name);
}
