using System.CommandLine;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Setup;

/// <summary>Runs <c>clusterctl</c> on another machine, through the system's ssh. Secrets go by standard input.</summary>
internal sealed class RemoteCtl(string destination, IReadOnlyList<string> options, bool usesSudo)
{
    private const int SshFailed = 255;
    private const int NotFound = 127;

    /// <summary>Includes the time in which ssh asks for a password.</summary>
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(20);

    /// <summary>After the user's options, because ssh takes the first value of each.</summary>
    private static readonly string[] s_defaults = ["ConnectTimeout=15", "ServerAliveInterval=15"];

    public static Option<string[]> SshOptions() => new("--ssh-option")
    {
        Description = "An option as for 'ssh -o', such as Port=2222; may be repeated.",
        HelpName = "KEY=VALUE",
    };

    public static Option<bool> SudoOption() => new("--sudo")
    {
        Description = "With --ssh: use sudo there, which must need no password.",
    };

    /// <exception cref="CliException">The command could not be run there.</exception>
    public async Task<ProgramRun> RunAsync(
        string verb, IEnumerable<string> arguments, string input, CliConsole console, CancellationToken cancellation)
    {
        if (destination.Length == 0 || destination[0] == '-')
        {
            throw new CliException(ExitCode.Usage, $"--ssh: '{destination}' is not a destination. Write HOST or USER@HOST.");
        }

        string ssh = ProgramRun.Find("ssh", console) ?? throw new CliException(
            ExitCode.Refused, "ssh is not installed. Install it, or run the command on the node, without --ssh.");
        string command =
            $"{(usesSudo ? "sudo -n " : "")}clusterctl {verb}{string.Concat(arguments.Select(each => $" {Quoted(each)}"))}";
        string[] all = ["-T", .. options.Concat(s_defaults).Select(option => $"-o{option}"), "--", destination, command];
        ProgramRun remote = await ProgramRun.RunAsync(ssh, all, input, s_deadline, cancellation).ConfigureAwait(false);
        return remote.Code switch
        {
            >= ExitCode.Ok and <= ExitCode.NotHealthy => remote,
            SshFailed => throw new CliException(
                ExitCode.Unreachable,
                $"{remote.Error}ssh to {destination} failed. Check that 'ssh {destination}' works, and run the command again."),
            NotFound => throw new CliException(
                ExitCode.Refused,
                $"{remote.Error}{destination} has no {(usesSudo ? "sudo" : "clusterctl")}. Install the package there first."),
            _ => throw new CliException(
                ExitCode.Refused, $"{remote.Error}clusterctl on {destination} exited with {remote.Code}. Run it again."),
        };
    }

    /// <summary>The remote shell gets one line.</summary>
    private static string Quoted(string argument) => $"'{argument.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
