using System.CommandLine;
using Cluster.Api.Cli.Completion;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl completion bash|zsh|fish</c>: a script that lets a shell complete this program's words.</summary>
internal sealed class CompletionCommand(CliConsole console)
{
    public Command Build()
    {
        Argument<string> shell = new("shell") { Description = "The shell: bash, zsh or fish.", HelpName = "SHELL" };
        shell.AcceptOnlyFromAmong([.. ShellScripts.Shells]);
        var command = new Command(
            "completion", "Print a shell completion script for commands, options and node names. For bash: source <(clusterctl completion bash)") { shell };
        command.SetAction(async (result, _) =>
        {
            console.Out.Write(ShellScripts.Of(result.GetRequiredValue(shell)));
            return ExitCode.Ok;
        });
        return command;
    }
}
