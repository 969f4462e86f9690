using Cluster.Tests.DevCluster;

namespace Cluster.Tests.Support.Guests;

/// <summary>The program of <c>locker.c</c>, which takes locks and writes files in a guest.</summary>
public static class Locker
{
    /// <summary>Its path in a guest.</summary>
    public const string Program = "/host/locker";

    /// <summary>Compiles it into the folder that the guests see as <c>/host</c>.</summary>
    /// <exception cref="InvalidOperationException">The compiler is missing or failed.</exception>
    public static async Task BuildAsync(string folder)
    {
        if (!Programs.Installed("cc"))
        {
            throw new InvalidOperationException($"{Programs.Missing("cc")}; install the packages gcc and libc6-dev");
        }

        string source = Path.Combine(RepositoryLayout.Root, "tests/tools/Support/Guests/locker.c");
        ProcessResult result = await ProcessRunner.RunAsync(
            "cc", ["-Wall", "-Wextra", "-o", Path.Combine(folder, "locker"), source], Eventually.Deadline);
        if (result.ExitCode != 0)
        {
            throw new InvalidOperationException($"cc can't compile {source}: {result.Error}");
        }
    }
}
