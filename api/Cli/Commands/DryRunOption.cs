using System.CommandLine;
using System.CommandLine.Parsing;

namespace Cluster.Api.Cli.Commands;

/// <summary>
/// <c>--dry-run</c> of a command that changes something through the API: the daemon checks everything and changes nothing, and the command ends with what its answer would be.
/// Only <see cref="Http.ApiClient"/> heeds it, so a command that changes anything in another way must not have it.
/// </summary>
internal sealed class DryRunOption : Option<bool>
{
    public DryRunOption()
        : base("--dry-run") => Description = "Change nothing; show the daemon's response, or why it would refuse.";

    /// <summary>It also counts before a subcommand, where it is parsed as the parent command's.</summary>
    public static bool IsGiven(ParseResult result) => IsGiven(result.CommandResult);

    private static bool IsGiven(CommandResult command) =>
        command.Children.OfType<OptionResult>().Any(each => each.Option is DryRunOption && each.GetValueOrDefault<bool>())
        || (command.Parent is CommandResult parent && IsGiven(parent));
}
