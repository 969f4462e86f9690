using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

[assembly: AssemblyFixture(typeof(Cluster.Integration.Tests.Setup.DebianPackage))]

namespace Cluster.Integration.Tests.Setup;

/// <summary>
/// The package, built once, when the first test asks. With <c>CLUSTER_PACKAGE=development</c> it only links to the development
/// builds of the programs, which saves compiling them with NativeAOT.
/// </summary>
public sealed class DebianPackage : IDisposable
{
    private const int NoRuntime = 3;

    private readonly TemporaryFolder _folder = new();
    private readonly Lazy<Task<string>> _built;

    public DebianPackage() => _built = new(BuildAsync);

    /// <summary>The file. Skips the test where it can't be built.</summary>
    internal Task<string> GetAsync() => _built.Value;

    public void Dispose() => _folder.Dispose();

    private async Task<string> BuildAsync()
    {
        Assert.SkipUnless(Programs.Installed("dpkg-deb"), Programs.Missing("dpkg-deb"));
        if (RepositoryLayout.Packages is { } folder)
        {
            return Directory.GetFiles(folder, "clusterd_*.deb").Single();
        }

        ProcessResult built = Environment.GetEnvironmentVariable("CLUSTER_PACKAGE") == "development"
            ? await LinkAsync()
            : await ProcessRunner.RunAsync(
                Path.Combine(RepositoryLayout.Root, "cluster"),
                ["package", "--only", "debian", "--out", _folder.Path],
                TimeSpan.FromMinutes(10));
        Assert.SkipWhen(built.ExitCode == NoRuntime, "the compiler or the .NET runtime can't be fetched here");
        Assert.True(built.ExitCode == 0, built.Output + built.Error);
        return Directory.GetFiles(_folder.Path, "clusterd_*.deb").Single();
    }

    private Task<ProcessResult> LinkAsync()
    {
        string script = $"""
            umask 022 && cd '{_folder.Path}' && mkdir -p tree/DEBIAN tree/usr/bin tree/usr/sbin
            ln -s '{RepositoryLayout.Program("api/Cli", "clusterctl")}' tree/usr/bin/
            ln -s '{RepositoryLayout.Program("api/Server", "clusterd")}' tree/usr/sbin/
            ln -s '{RepositoryLayout.Program("dlm-adapter/UserSpace/Server", "lockd")}' tree/usr/sbin/
            printf 'Package: clusterd\nVersion: 0\nArchitecture: amd64\nMaintainer: t\nDescription: t\n' > tree/DEBIAN/control
            dpkg-deb --build tree .
            """;
        return ProcessRunner.RunAsync("sh", ["-ec", script], Eventually.Deadline);
    }
}
