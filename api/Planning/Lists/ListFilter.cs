using System.IO.Enumeration;

namespace Cluster.Api.Planning;

/// <summary>Selects items of a list, for the REST API and clusterctl alike. An item must meet every given condition.</summary>
/// <param name="Problems">Only items with which something is wrong.</param>
/// <param name="Match">A pattern for the item's name, with * and ?.</param>
/// <param name="State">States, separated by commas.</param>
/// <param name="Node">A pattern for a node that the item concerns.</param>
/// <param name="Label">KEY=VALUE.</param>
public sealed record ListFilter(
    bool Problems = false, string? Match = null, string? State = null, string? Node = null, string? Label = null)
{
    /// <summary>The longest pattern, in characters.</summary>
    public const int MaxPattern = 256;

    /// <summary>What to write in place of a bad pattern.</summary>
    public const string PatternRule = "use one name, in which * stands for any text and ? for one character, e.g. rack7-*";

    public bool IsEmpty => this == new ListFilter();

    public static bool IsPattern(string? text) => text is null
        || (text.Length is > 0 and <= MaxPattern
            && text.All(each => char.IsAsciiLetterOrDigit(each) || each is '*' or '?' or '.' or '_' or '-' or ':'));

    /// <summary>Every name matches a null pattern.</summary>
    public static bool Matches(string? pattern, string name) =>
        pattern is null || FileSystemName.MatchesSimpleExpression(pattern, name);

    /// <summary>The first invalid condition, and what to write instead; null if all are valid.</summary>
    public (string Name, string Value, string Remedy)? Fault<T>(ListKind<T> kind) =>
        !IsPattern(Match) ? ("match", Match!, PatternRule)
        : !IsPattern(Node) ? ("node", Node!, PatternRule)
        : State is not null && State.Split(',').Except(kind.States).Any()
            ? ("state", State, $"use one or more of {string.Join(", ", kind.States)}, separated by commas")
        : Label is not null && Label.IndexOf('=', StringComparison.Ordinal) < 1 ? ("label", Label, "use KEY=VALUE, e.g. rack=r7")
        : null;

    public IEnumerable<T> Apply<T>(ListKind<T> kind, IEnumerable<T> items)
    {
        string[]? states = State?.Split(',');
        string[]? label = Label?.Split('=', 2);
        return items.Where(item => (!Problems || kind.HasProblem(item))
            && Matches(Match, kind.NameOf(item))
            && (states is null || states.Contains(kind.StateOf(item)))
            && (Node is null || kind.NodesOf(item).Any(node => Matches(Node, node)))
            && (label is null || kind.LabelsOf?.Invoke(item).GetValueOrDefault(label[0]) == label[1]));
    }
}
