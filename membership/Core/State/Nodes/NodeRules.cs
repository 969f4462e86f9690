using System.Globalization;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What may be said of a node.</summary>
public static class NodeRules
{
    /// <summary><see cref="IsName"/> in words.</summary>
    public const string NameRule = "1 to 64 characters of a-z A-Z 0-9 . _ -";

    /// <summary><see cref="IsNodeName(string)"/> in words.</summary>
    public const string NodeNameRule =
        "1 to 63 of a-z A-Z 0-9 . _ -, beginning with a letter or digit, with no dot at the end or after a dot";

    /// <summary>The greatest number that a node may be given.</summary>
    public const uint MaxNumber = 1_000_000;

    private const int MaxName = 64;
    private const int MaxNodeName = 63;
    private const int MaxAddresses = 8;
    private const int MaxAddress = 260;
    private const int MaxLabels = 64;
    private const int MaxLabelPrefix = 253;
    private const int MaxLabelValue = 256;

    /// <summary>
    /// Whether a text can name a node: what its certificate can carry, or it could be added and never be reached. A test holds this equal to what the certificates' part says,
    /// which this room may not import.
    /// </summary>
    public static bool IsNodeName(string name) => IsNodeName(name, FeatureLevels.Understood);

    /// <summary>The same at a feature level: the state must judge as every build of that level does.</summary>
    internal static bool IsNodeName(string name, uint level) =>
        IsName(name) && name.Length <= MaxNodeName && char.IsAsciiLetterOrDigit(name[0]) && (level >= FeatureLevels.WideNames
            ? name[^1] != '.' && !name.Contains("..", StringComparison.Ordinal)
            : name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-'));

    /// <summary>Whether a text can be a label's key at a feature level: <c>rack</c>, <c>topology.kubernetes.io/zone</c>.</summary>
    internal static bool IsLabelKey(string key, uint level) => IsName(key) || (level >= FeatureLevels.WideNames
        && key.Split('/') is [{ Length: > 0 and <= MaxLabelPrefix } prefix, string name]
        && prefix.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-')
        && IsName(name));

    /// <summary>The rule for nodes in words. Refusals are part of the state, so a lower level keeps its words.</summary>
    internal static string NodeNameRuleAt(uint level) =>
        level >= FeatureLevels.WideNames ? NodeNameRule : "1 to 63 of a-z 0-9 -, beginning with a letter or digit";

    /// <summary>The same for a label's key.</summary>
    internal static string LabelKeyRuleAt(uint level) =>
        level >= FeatureLevels.WideNames ? $"{NameRule} (after an optional prefix such as example.org/)" : NameRule;

    /// <summary>Whether a text can name a token or a label.</summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= MaxName && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');

    /// <summary>What is wrong with addresses; null when nothing is.</summary>
    public static string? Fault(IReadOnlyList<string> addresses)
    {
        if (addresses.Count > MaxAddresses)
        {
            return $"it has {addresses.Count} addresses; name at most {MaxAddresses}";
        }

        SortedSet<string> seen = new(StringComparer.Ordinal);
        foreach (string address in addresses)
        {
            int colon = address.LastIndexOf(':');
            bool isSound = colon > 0
                && address.Length <= MaxAddress
                && ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
                && port > 0
                && Uri.CheckHostName(address[..colon].Trim('[', ']')) != UriHostNameType.Unknown;
            if (!isSound || !seen.Add(address))
            {
                return $"'{address}' is no address of its own; write each as host:port, once";
            }
        }

        return null;
    }

    /// <summary>What is wrong with labels; null when nothing is.</summary>
    public static string? Fault(IReadOnlyList<Label> labels, uint level = FeatureLevels.Understood)
    {
        SortedSet<string> seen = new(StringComparer.Ordinal);
        foreach (Label label in labels)
        {
            if (!IsLabelKey(label.Key, level) || label.Value.Length > MaxLabelValue || !seen.Add(label.Key))
            {
                return $"the label '{label.Key}' can't be; a key has {LabelKeyRuleAt(level)} and stands once, a value has at most {MaxLabelValue} characters";
            }
        }

        return labels.Count > MaxLabels ? $"it has {labels.Count} labels; keep at most {MaxLabels}" : null;
    }
}
