namespace Cluster.Api.Planning;

/// <summary>What filters and summaries need to know about the items of one list.</summary>
/// <param name="Noun">What the items are called, in the plural.</param>
/// <param name="States">Every state that an item can have, the worst first.</param>
/// <param name="NameOf">An item's name.</param>
/// <param name="StateOf">An item's state.</param>
/// <param name="HasProblem">Whether something is wrong with an item.</param>
/// <param name="NodesOf">The nodes that an item concerns.</param>
public sealed record ListKind<T>(
    string Noun,
    string[] States,
    Func<T, string> NameOf,
    Func<T, string> StateOf,
    Func<T, bool> HasProblem,
    Func<T, IEnumerable<string>> NodesOf)
{
    /// <summary>An item's labels; null if these items have none.</summary>
    public Func<T, IReadOnlyDictionary<string, string>>? LabelsOf { get; init; }

    public IEnumerable<T> WorstFirst(IEnumerable<T> items) =>
        items.OrderByDescending(HasProblem).ThenBy(item => Array.IndexOf(States, StateOf(item)));

    /// <summary>For example "333 down, 667 up".</summary>
    public string Tally(IEnumerable<T> items) => string.Join(
        ", ", items.CountBy(StateOf).OrderBy(each => Array.IndexOf(States, each.Key)).Select(each => $"{each.Value} {each.Key}"));
}
