using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;
using Cluster.Integration.Tests.Shell;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Packages;

/// <summary>The libraries as a user gets them who has no checkout.</summary>
[Tier(Tier.Shipped)]
public sealed class NuGetTests(LocalFeed feed, LockServer server) : IClassFixture<LocalFeed>, IClassFixture<LockServer>
{
    private const string Build = "dotnet build -nologo -v quiet -nodeReuse:false -p:NuGetAudit=false";

    [Fact]
    public void Each_package_has_licence_readme_documentation_symbols_and_the_assemblies_that_it_needs()
    {
        Dictionary<string, string> files = feed.Packages.ToDictionary(file => Elements(file, "id").Single().Value);
        Assert.Equal(
            [
                "Cluster.Client", "Cluster.Client.Hosting", "Cluster.Fencing", "Cluster.Locks", "Cluster.Locks.DistributedLock",
                "Cluster.Locks.Hosting",
            ],
            files.Keys.Order(StringComparer.Ordinal));
        foreach ((string id, string file) in files)
        {
            using ZipArchive package = ZipFile.OpenRead(file), symbols = ZipFile.OpenRead(Path.ChangeExtension(file, "snupkg"));
            Assert.Equal("Apache-2.0", Elements(file, "license").Single().Value);
            Assert.NotNull(package.GetEntry("LICENSE"));
            Assert.NotNull(package.GetEntry(Elements(file, "readme").Single().Value));
            Assert.NotEmpty(Assemblies(package));
            foreach (ZipArchiveEntry assembly in Assemblies(package))
            {
                Assert.NotNull(package.GetEntry(Path.ChangeExtension(assembly.FullName, "xml")));
                Assert.NotNull(symbols.GetEntry(Path.ChangeExtension(assembly.FullName, "pdb")));
                Assert.Empty(OwnReferences(assembly).Except(Delivered(id)));
            }
        }

        string[] Delivered(string id)
        {
            using ZipArchive package = ZipFile.OpenRead(files[id]);
            IEnumerable<string> needed = Elements(files[id], "dependency").Select(each => each.Attribute("id")!.Value);
            return [.. Assemblies(package).Select(each => each.Name), .. needed.Where(files.ContainsKey).SelectMany(Delivered)];
        }
    }

    [Fact]
    public async Task A_new_console_project_takes_a_lock_through_DistributedLock()
    {
        string output = await feed.UseAsync($$"""
            dotnet new console --no-restore --no-update-check -o app >&2 && cd app
            dotnet add package Cluster.Locks.DistributedLock --no-restore --version {{Version}} >&2
            cat > Program.cs <<'END'
            using Cluster.Locks.DistributedLock;
            using Medallion.Threading;

            IDistributedLockProvider locks = new ClusterSynchronizationProvider(socketPath: args[0]);
            using IDistributedSynchronizationHandle held = locks.AcquireLock("outside");
            Console.WriteLine($"token {held.GetFencingToken().Value}, excludes: {locks.TryAcquireLock("outside") is null}");
            END
            {{Build}} -o out >&2
            out/app '{{server.Socket}}'
            """);

        Assert.Matches("^token [1-9][0-9]*, excludes: True\n$", output);
    }

    [Fact]
    public async Task Every_example_of_the_manual_compiles_and_every_program_runs()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can put the test's sockets at their usual paths");
        CodeExample[] examples = CodeExample.All();
        Assert.Contains(examples, each => each.IsProgram && each.Name.Contains("developing_locks", StringComparison.Ordinal));
        Array.ForEach(examples, WriteProject);
        IEnumerable<string> projects = examples.Select(each => $"""<Project Path="{each.Name}/{each.Name}.csproj" />""");
        await File.WriteAllTextAsync(feed["examples.slnx"], $"<Solution>{string.Concat(projects)}</Solution>");

        await feed.UseAsync($"{Build} examples.slnx");

        List<string> failures = [];
        foreach (CodeExample program in examples.Where(each => each.IsProgram))
        {
            string script = $"""
                mount -t tmpfs run /run && mkdir /run/cluster /run/lockd
                ln -s '{server.Node.MembersSocket}' '{server.Node.ApiSocket}' /run/cluster/
                ln -s '{server.Socket}' /run/lockd/lockd.sock
                cd '{feed[program.Name]}' && mkdir empty && cd empty
                exec timeout {Eventually.Deadline.TotalSeconds} dotnet ../bin/Debug/net11.0/{program.Name}.dll
                """;
            ProcessResult result = await ProcessRunner.RunAsync(
                "unshare", ["--mount", "--propagation", "private", "sh", "-ec", script], 2 * Eventually.Deadline);
            string report = $"{program.Name} exited with {result.ExitCode}: {result.Output}{result.Error}";
            TestContext.Current.TestOutputHelper?.WriteLine(report);
            failures.AddRange(result.ExitCode == 0 ? [] : [report]);
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    [Fact]
    public async Task Every_installed_sample_builds_from_the_packages_alone()
    {
        await feed.UseAsync($"'{RepositoryLayout.Root}/packaging/docs.sh' manual");
        IEnumerable<string> projects = Directory.GetDirectories(feed["manual/samples"])
            .Select(folder => $"""<Project Path="{Assert.Single(Directory.GetFiles(folder, "*.csproj"))}" />""");
        await File.WriteAllTextAsync(feed["samples.slnx"], $"<Solution>{string.Concat(projects)}</Solution>");

        await feed.UseAsync($"{Build} -warnaserror samples.slnx");

        string[] plugIn = Directory.GetFiles(feed["manual/samples/acme-fencing/bin/Debug/net11.0"], "*.dll");
        Assert.Equal("acme.dll", Path.GetFileName(Assert.Single(plugIn)));
    }

    private string Version => Elements(feed.Packages[0], "version").Single().Value;

    private void WriteProject(CodeExample example)
    {
        IEnumerable<string> references = feed.Packages.Select(
            file => $"""<PackageReference Include="{Elements(file, "id").Single().Value}" Version="{Version}" />""");
        string folder = Directory.CreateDirectory(feed[example.Name]).FullName;
        File.WriteAllText(Path.Combine(folder, "Example.cs"), example.Code);
        File.WriteAllText(Path.Combine(folder, $"{example.Name}.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <OutputType>{(example.IsProgram ? "Exe" : "Library")}</OutputType>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <RunAnalyzers>false</RunAnalyzers>
              </PropertyGroup>
              <ItemGroup>
                <FrameworkReference Include="Microsoft.AspNetCore.App" />
                {string.Concat(references)}
              </ItemGroup>
            </Project>
            """);
    }

    private static XElement[] Elements(string file, string name)
    {
        using ZipArchive package = ZipFile.OpenRead(file);
        using Stream manifest = package.Entries.Single(entry => Path.GetExtension(entry.Name) == ".nuspec").Open();
        return [.. XDocument.Load(manifest).Descendants().Where(element => element.Name.LocalName == name)];
    }

    private static IEnumerable<ZipArchiveEntry> Assemblies(ZipArchive package) =>
        package.Entries.Where(entry => Path.GetExtension(entry.Name) == ".dll");

    private static string[] OwnReferences(ZipArchiveEntry assembly)
    {
        using MemoryStream copy = new();
        using (Stream packed = assembly.Open())
        {
            packed.CopyTo(copy);
        }

        copy.Position = 0;
        using PEReader image = new(copy);
        MetadataReader metadata = image.GetMetadataReader();
        return
        [
            .. metadata.AssemblyReferences.Select(each => $"{metadata.GetString(metadata.GetAssemblyReference(each).Name)}.dll")
                .Where(name => name.StartsWith("Cluster.", StringComparison.Ordinal)),
        ];
    }
}
