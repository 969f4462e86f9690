using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Torture;

/// <summary>The folders of the programs that the torture runs.</summary>
internal static class ProgramFolders
{
    private const string FormerVariable = "CLUSTER_FORMER_PROGRAMS";

    /// <exception cref="InvalidOperationException">They are missing.</exception>
    public static string Present => Checked("CLUSTER_PROGRAMS", ProgramPaths.Shipped);

    /// <summary>Those that an upgrade starts from. The latest release's package is built once, which takes minutes.</summary>
    /// <exception cref="InvalidOperationException">They are missing, or can't be built.</exception>
    public static async Task<string> FormerAsync(string scratch)
    {
        if (Environment.GetEnvironmentVariable(FormerVariable) is { Length: > 0 } named)
        {
            return Checked(FormerVariable, named);
        }

        Console.WriteLine("preparing the latest release's package for upgrades; the first time takes minutes");
        string script = Path.Combine(RepositoryLayout.Root, "tests", "Integration", "Release", "package.sh");
        ProcessResult built = await ProcessRunner.RunAsync(script, [ReleaseHistory.Latest], TimeSpan.FromMinutes(30));
        if (built.ExitCode != 0)
        {
            throw new InvalidOperationException($"the latest release can't be built; set {FormerVariable}. {built.Error}");
        }

        SystemCommand.Run("dpkg-deb", ["--extract", built.Output.Trim(), scratch]);
        return Path.Combine(scratch, "usr", "lib", "clusterd");
    }

    private static string Checked(string variable, string? folder) =>
        folder is not null && Array.TrueForAll(["clusterd", "lockd", "clusterctl"], name => File.Exists($"{folder}/{name}"))
            ? Path.GetFullPath(folder)
            : throw new InvalidOperationException($"set {variable} to a folder with the packaged clusterd, lockd and clusterctl");
}
