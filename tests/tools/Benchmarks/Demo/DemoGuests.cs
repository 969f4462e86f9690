using Cluster.Api.Cli;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Benchmarks.Demo;

/// <summary>Adds the QEMU harness to <c>clusterctl demo --gfs2</c>.</summary>
internal sealed class DemoGuests(string kernel) : IDemoGuests
{
    /// <summary>Runs the command line that clusterctl has handed over.</summary>
    public static Task<int> RunAsync(string[] arguments) =>
        CommandLine.RunAsync(arguments, CliConsole.ForProcess(), series => new DemoGuests(series));

    public string? Missing() => GuestImage.Missing(kernel);

    public async Task<ISharedFileSystem> BootAsync(LocalClusterOptions chosen, TextWriter output, CancellationToken cancellation)
    {
        // Guests keep the timing that holds under emulation.
        GuestClusterOptions options = new()
        {
            Folder = chosen.Folder,
            Kernels = [kernel, kernel, kernel],
            SharedDiskMiB = 256,
            Tolerance = chosen.Tolerance,
            Engine = chosen.Engine,
            AnonymousRole = chosen.AnonymousRole,
            WithLockd = true,
            WithWorkload = true,
        };
        output.WriteLine($"booting 3 emulated guests with kernel {kernel}; timing: {options.Timing}");
        return new SharedFileSystem(await GuestCluster.StartAsync(options, cancellation), output);
    }
}
