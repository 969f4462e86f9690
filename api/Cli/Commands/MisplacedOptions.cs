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
    /// <summary>Warns of each such option, and of arguments in that place.</summary>
    /// <exception cref="CliException">It is a flag, and the subcommand changes the cluster.</exception>
    public static async Task CheckAsync(ParseResult parsed, CliConsole console)
    {
        Command command = parsed.CommandResult.Command;
        if (parsed.Action != command.Action)
        {
            return;
        }

        foreach (SymbolResult given in GivenBefore(parsed.CommandResult))
        {
            string? ignored = given switch
            {
                OptionResult { Implicit: false, Option: { Recursive: false } option } when !command.Options.Contains(option) =>
                    option.Name,
                ArgumentResult { Tokens: [var first, ..] } => first.Value,
                _ => null,
            };
            if (ignored is null)
            {
                continue;
            }

            string problem = $"'{ignored}' has no effect before '{command.Name}'.";

            // A flag asks for another action, such as none at all. A value only tunes the parent's, and scripts may pass one.
            if (given is OptionResult { Option: Option<bool> } && command.Options.OfType<DryRunOption>().Any())
            {
                throw new CliException(ExitCode.Usage, $"{problem} Nothing was changed. Remove it, or see --help.");
            }

            await console.Error.WriteLineAsync($"Warning: {problem}").ConfigureAwait(false);
        }
    }

    private static IEnumerable<SymbolResult> GivenBefore(CommandResult command) =>
        command.Parent is CommandResult parent ? parent.Children.Concat(GivenBefore(parent)) : [];
}
