using System.CommandLine;
using Cluster.Api.Cli.Output;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands;

/// <summary>An option whose value is a name with wildcards.</summary>
internal sealed class MatchOption : Option<string?>
{
    public MatchOption(string description, string name = "--match")
        : base(name)
    {
        Description = $"{description} Wildcards: * and ?.";
        HelpName = "PATTERN";
        Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(token => !ListFilter.IsPattern(token.Value)) is { } bad)
            {
                result.AddError($"{name} '{Words.Safe(bad.Value)}' is invalid; {ListFilter.PatternRule}.");
            }
        });
    }
}
