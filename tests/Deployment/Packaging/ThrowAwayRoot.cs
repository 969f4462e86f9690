using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>A folder that dpkg takes for the root of a machine; gone with everything in it at the end.</summary>
internal sealed class ThrowAwayRoot : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly TemporaryFolder _folder = new();

    public ThrowAwayRoot()
    {
        // What dpkg expects of its own.
        Directory.CreateDirectory(_folder["var/lib/dpkg/info"]);
        Directory.CreateDirectory(_folder["var/lib/dpkg/updates"]);
        File.WriteAllText(_folder["var/lib/dpkg/status"], "");
    }

    /// <summary>The path outside of what is <paramref name="path"/> inside.</summary>
    public string this[string path] => _folder[path];

    /// <summary>Has dpkg do something. Its dependencies are those of the real machine, and the package's scripts run there too, told of this root.</summary>
    /// <returns>What it said.</returns>
    /// <remarks>Nothing here has to survive a loss of power, so dpkg need not wait for the disk after each file.</remarks>
    public Task<string> DpkgAsync(params string[] arguments) =>
        RunAsync("dpkg", [$"--root={_folder.Path}", "--force-unsafe-io", "--force-depends", "--force-script-chrootless", "--force-confold", .. arguments]);

    /// <summary>The state and version of the package, as dpkg knows it.</summary>
    public Task<string> StateAsync() =>
        RunAsync("dpkg-query", [$"--admindir={_folder["var/lib/dpkg"]}", "--show", "--showformat=${db:Status-Status} ${Version}", "clusterd"]);

    /// <summary>Runs an installed program, or one of the real machine, that is to succeed.</summary>
    /// <returns>What it said.</returns>
    public static async Task<string> RunAsync(string program, IEnumerable<string> arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_patience);
        Assert.True(result.ExitCode == 0, $"{program} ended with {result.ExitCode}: {result.Output}{result.Error}");
        return result.Output + result.Error;
    }

    public void Dispose() => _folder.Dispose();
}
