using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// Runs <c>clusterctl install</c> on another machine, through the system's ssh. The share goes by standard input.
/// </summary>
internal sealed class RemoteInstall(string destination, IReadOnlyList<string> options, bool usesSudo)
{
    private const int SshFailed = 255;
    private const int NotFound = 127;

    /// <summary>Includes the time in which ssh asks for a password.</summary>
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(15);

    /// <summary>After the user's options, because ssh takes the first value of each.</summary>
    private static readonly string[] s_defaults = ["ConnectTimeout=15", "ServerAliveInterval=15"];

    /// <returns>The remote command's exit code; its output is passed on.</returns>
    /// <exception cref="CliException">The command could not be run there.</exception>
    public async Task<int> RunAsync(
        Share share, IEnumerable<string> arguments, CliConsole console, CancellationToken cancellation)
    {
        if (destination.Length == 0 || destination[0] == '-')
        {
            throw new CliException(ExitCode.Usage, $"--ssh: '{destination}' is not a destination. Write HOST or USER@HOST.");
        }

        string ssh = ProgramRun.Find("ssh", console) ?? throw new CliException(
            ExitCode.Refused,
            "ssh is not installed. Install it, or copy the share to the node and run 'clusterctl install' there.");
        string command =
            $"{(usesSudo ? "sudo -n " : "")}clusterctl install -{string.Concat(arguments.Select(each => $" {Quoted(each)}"))}";
        string[] all = ["-T", .. options.Concat(s_defaults).Select(option => $"-o{option}"), "--", destination, command];
        ProgramRun remote =
            await ProgramRun.RunAsync(ssh, all, share.ToJson(), s_deadline, cancellation).ConfigureAwait(false);
        await console.Error.WriteAsync(remote.Error).ConfigureAwait(false);
        await console.Out.WriteAsync(remote.Output).ConfigureAwait(false);
        return remote.Code switch
        {
            ExitCode.Ok or ExitCode.Refused or ExitCode.Usage => remote.Code,
            SshFailed => throw new CliException(
                ExitCode.Unreachable,
                $"ssh to {destination} failed. Check that 'ssh {destination}' works, and run the command again."),
            NotFound => throw new CliException(
                ExitCode.Refused, $"{destination} has no {(usesSudo ? "sudo" : "clusterctl")}. Install the package there first."),
            _ => throw new CliException(
                ExitCode.Refused, $"The installation on {destination} exited with {remote.Code}. Run it again."),
        };
    }

    /// <summary>The remote shell gets one line.</summary>
    private static string Quoted(string argument) => $"'{argument.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
