using System.Diagnostics.CodeAnalysis;
using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Locking;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo.Gfs2;

/// <summary>The tool of a checkout that runs <c>demo --gfs2</c>: it links this command line and the QEMU harness.</summary>
internal static class GuestTool
{
    /// <summary>The tool's first argument. Those of clusterctl follow it.</summary>
    public const string Command = "clusterctl";

    private const string Project = "tests/tools/Benchmarks";

    /// <summary>The tool takes over the process, and with it the output, the signals and the exit code.</summary>
    /// <exception cref="CliException">There is no checkout, or the tool is not built.</exception>
    [DoesNotReturn]
    public static void ReplaceThisProcess()
    {
        string checkout = FindCheckout() ?? throw Refused(
            "--gfs2 needs a checkout of the source code. Run './cluster demo --gfs2' in one, or name it in CLUSTER_CHECKOUT");
        bool isShipped = ProgramPaths.Checkout is null;
        string configuration = isShipped ? "Release" : ProgramPaths.Configuration;
        string tool = Path.GetFullPath(Path.Combine(checkout, Project, "bin", configuration, "net11.0", "cluster-bench"));
        if (!File.Exists(tool))
        {
            throw Refused($"{tool} is missing; run 'dotnet build -c {configuration} {Project}' in the checkout");
        }

        if (isShipped)
        {
            // The guests run the programs beside this one, not the checkout's development builds.
            Environment.SetEnvironmentVariable("CLUSTER_PROGRAMS", Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        }

        IEnumerable<string> variables = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Select(name => $"{name}={Environment.GetEnvironmentVariable(name)}");
        byte[][] arguments = Encode([tool, Command, .. Environment.GetCommandLineArgs().Skip(1)]);
        throw Refused($"{tool} can't be run: {Launch.Replace(arguments[0], arguments, Encode(variables))}");
    }

    /// <summary>Never searches above the working directory: another user could put a program there.</summary>
    private static string? FindCheckout() => Environment.GetEnvironmentVariable("CLUSTER_CHECKOUT") is { Length: > 0 } named
        ? named
        : ProgramPaths.Checkout
            ?? CheckoutOfArtifact(AppContext.BaseDirectory)
            ?? CheckoutOfArtifact(Environment.GetEnvironmentVariable("CLUSTER_GUESTS"));

    private static string? CheckoutOfArtifact(string? folder)
    {
        string path = string.IsNullOrEmpty(folder) ? "" : Path.GetFullPath(folder);
        int end = path.LastIndexOf("/artifacts/", StringComparison.Ordinal);
        return end > 0 && File.Exists(Path.Combine(path[..end], "Cluster.sln")) ? path[..end] : null;
    }

    private static byte[][] Encode(IEnumerable<string> words) => [.. words.Select(word => Encoding.UTF8.GetBytes(word))];

    private static CliException Refused(string why) => new(ExitCode.Refused, $"The demo can't start: {why}.");
}
