using System.Text.RegularExpressions;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>How closely a selector names a node: of several entries of a topology the closest kind counts.</summary>
internal enum TargetMatch
{
    None,
    ByLabels,
    ByPattern,
    ByName,
}

/// <summary>Finds the nodes that a selector names, in time linear in the length of a name.</summary>
internal sealed class TargetMatcher(TargetSelector selector)
{
    private readonly HashSet<string> _names = new(selector.Names, StringComparer.Ordinal);
    private readonly Regex? _pattern = selector.Pattern.Length == 0 ? null : Compile(selector.Pattern);

    /// <summary>Whether the device itself says which nodes it can stop.</summary>
    public bool ListedByDevice => selector.ListedByDevice;

    /// <summary>The nodes that it names; null if it may match others too.</summary>
    public IReadOnlyList<string>? OnlyNames =>
        selector is { Pattern: "", Labels.Count: 0, ListedByDevice: false } ? selector.Names : null;

    public TargetMatch Match(NodeRecord node)
    {
        if (_names.Contains(node.Name))
        {
            return TargetMatch.ByName;
        }

        return _pattern?.IsMatch(node.Name) == true ? TargetMatch.ByPattern
            : selector.Labels.Count > 0 && HasAll(node) ? TargetMatch.ByLabels
            : TargetMatch.None;
    }

    /// <summary>The pattern must match the whole name.</summary>
    /// <exception cref="ArgumentException">It is no regular expression.</exception>
    /// <exception cref="NotSupportedException">It can't be matched without backtracking.</exception>
    public static Regex Compile(string pattern) =>
        new($@"\A(?:{pattern})\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);

    private bool HasAll(NodeRecord node) =>
        selector.Labels.All(label => node.LabelMap.TryGetValue(label.Key, out string? value) && value == label.Value);
}
