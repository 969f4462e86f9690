using System.CommandLine;
using System.CommandLine.Parsing;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Commands;

/// <summary>
/// An option before a subcommand is parsed as the parent command's, and the subcommand sees it only if both share the
/// <see cref="Option"/> object. Any other would be dropped in silence, even one that promises to change nothing.
/// </summary>
internal static class MisplacedOptions
{
    /// <summary>Warns of each such option.</summary>
    /// <exception cref="CliException">There is one, and the subcommand changes the cluster.</exception>
    public static async Task CheckAsync(ParseResult parsed, CliConsole console)
    {
        Command command = parsed.CommandResult.Command;
        if (parsed.Action != command.Action)
        {
            return;
        }

        foreach (Option option in GivenBefore(parsed.CommandResult).Except(command.Options))
        {
            string problem = command.Options.Any(own => own.Name == option.Name)
                ? $"Option '{option.Name}' has no effect before '{command.Name}'. Give it once, after '{command.Name}'."
                : $"Option '{option.Name}' does not apply to '{command.Name}'. Remove it.";
            if (command.Options.OfType<DryRunOption>().Any())
            {
                throw new CliException(ExitCode.Usage, $"{problem} Nothing was changed.");
            }

            await console.Error.WriteLineAsync($"Warning: {problem}").ConfigureAwait(false);
        }
    }

    private static IEnumerable<Option> GivenBefore(CommandResult command) => command.Parent is CommandResult parent
        ? parent.Children.OfType<OptionResult>()
            .Where(given => !given.Implicit && !given.Option.Recursive)
            .Select(given => given.Option)
            .Concat(GivenBefore(parent))
        : [];
}
