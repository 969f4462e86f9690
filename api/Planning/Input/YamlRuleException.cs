using YamlDotNet.Core.Events;

namespace Cluster.Api.Planning.Input;

/// <summary>The parser takes the text, but it breaks a rule or a limit of <see cref="YamlFile"/>.</summary>
internal sealed class YamlRuleException(ParsingEvent at, string message) : Exception(message)
{
    public long Line { get; } = at.Start.Line;
}
