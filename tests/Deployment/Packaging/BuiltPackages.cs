using System.Runtime.CompilerServices;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

[assembly: AssemblyFixture(typeof(Cluster.Packaging.Tests.BuiltPackages))]

namespace Cluster.Packaging.Tests;

/// <summary>The Debian packages, with the RPMs and NuGet packages beside them, built once, when the first one asks.</summary>
public sealed class BuiltPackages : IDisposable
{
    internal const string NewerVersion = "99.0.0";
    private const int NoRuntime = 3;

    private readonly TemporaryFolder _made = new();
    private readonly TemporaryFolder _unpacked = new();
    private readonly Lazy<Task<(string, string, string)>> _built;
    private readonly Lazy<Task<UnpackedPackage>> _programs;
    private readonly Lazy<Task<UnpackedPackage>> _plugIns;

    public BuiltPackages()
    {
        _built = new(BuildAsync);
        _programs = new(async () => await UnpackedPackage.OfAsync((await GetAsync()).Programs, _unpacked["programs"]));
        _plugIns = new(async () => await UnpackedPackage.OfAsync((await GetAsync()).PlugIns, _unpacked["plug-ins"]));
    }

    /// <summary>The files of the main package. All tests share them, so none may change them.</summary>
    internal Task<UnpackedPackage> ProgramsAsync() => _programs.Value;

    /// <summary>The same for the package for plug-ins.</summary>
    internal Task<UnpackedPackage> PlugInsAsync() => _plugIns.Value;

    /// <summary>Skips the test where they can't be built or installed.</summary>
    /// <returns>Files of one folder: the package with the programs, that for plug-ins of others, and the first one as <see cref="NewerVersion"/>.</returns>
    internal Task<(string Programs, string PlugIns, string Newer)> GetAsync() => _built.Value;

    /// <summary>Where a file of the repository is.</summary>
    internal static string Source(string path, [CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../..", path));

    public void Dispose()
    {
        _made.Dispose();
        _unpacked.Dispose();
    }

    private async Task<(string, string, string)> BuildAsync()
    {
        Assert.SkipUnless(Programs.Installed("dpkg", "dpkg-deb"), Programs.Missing("dpkg", "dpkg-deb"));
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can install a package");
        if (RepositoryLayout.Packages is { } folder)
        {
            Array.ForEach(Directory.GetFiles(folder), file => File.Copy(file, _made[Path.GetFileName(file)]));
        }
        else
        {
            ProcessResult built = await ProcessRunner.RunAsync(
                Source("cluster"), ["package", "--only", "debian,rpm,nuget", "--out", _made.Path], TimeSpan.FromMinutes(10));
            Assert.SkipWhen(built.ExitCode == NoRuntime, "the compiler or the .NET runtime can't be fetched here");
            Assert.True(built.ExitCode == 0, built.Output + built.Error);
        }

        string programs = Directory.GetFiles(_made.Path, "clusterd_*.deb").Single();
        return (programs, Directory.GetFiles(_made.Path, "clusterd-plugins_*.deb").Single(), await NewerAsync(programs));
    }

    /// <summary>The same package under a higher version, with other contents in the file that the operator has changed: dpkg has to choose.</summary>
    private async Task<string> NewerAsync(string package)
    {
        string tree = _made["newer"];
        await ThrowAwayRoot.RunAsync("dpkg-deb", ["--raw-extract", package, tree]);
        string control = Path.Combine(tree, "DEBIAN/control");
        string[] lines = await File.ReadAllLinesAsync(control);
        await File.WriteAllLinesAsync(control, lines.Select(line => line.StartsWith("Version:", StringComparison.Ordinal) ? $"Version: {NewerVersion}" : line));
        await File.AppendAllTextAsync(Path.Combine(tree, "etc/cluster/lockd.env"), "# new in this version\n");
        await ThrowAwayRoot.RunAsync("dpkg-deb", ["-Znone", "--root-owner-group", "--build", tree, _made["newer.deb"]]);
        return _made["newer.deb"];
    }
}
