using YamlDotNet.Core;

namespace Cluster.Api.Planning.Input;

/// <summary>Gathers what is wrong with one file, so that an operator sees everything at once.</summary>
public sealed class ConfigErrors(string file)
{
    private const int MaxListed = 100;
    private const int MaxShown = 100;
    private const int MaxLine = 1000;

    private readonly List<(long Line, string Text)> _errors = [];
    private readonly List<(long Line, string Text)> _warnings = [];

    public bool Any => _errors.Count > 0;

    /// <summary>Whether the file is that of a node with data, which an upgrade must not keep from starting.</summary>
    public bool IsInUse { get; set; }

    /// <summary>What is accepted, but may not be meant; a line each, in the order of the file.</summary>
    public IReadOnlyList<string> Warnings => Listed(_warnings);

    /// <summary>The beginning of a value, for a message.</summary>
    public static string Shown(string value) => value.Length <= MaxShown ? value : $"{value[..MaxShown]}...";

    public void Add(Mark at, string key, string problem) => Add(at, key.Length == 0 ? problem : $"{key}: {problem}");

    public void Add(Mark at, string text) => _errors.Add((at.Line, text));

    /// <summary>A mistake that a release accepted: an error in a new file, a warning in one that <see cref="IsInUse"/>.</summary>
    public void AddUnlessInUse(Mark at, string key, string problem) => AddUnlessInUse(at.Line, $"{key}: {problem}");

    public void AddUnlessInUse(long line, string text) => (IsInUse ? _warnings : _errors).Add((line, text));

    public void Warn(Mark at, string key, string problem) => _warnings.Add((at.Line, $"{key}: {problem}"));

    public void ThrowIfAny()
    {
        if (Any)
        {
            throw new ConfigurationException(string.Join('\n', Listed(_errors)));
        }
    }

    private List<string> Listed(List<(long Line, string Text)> found)
    {
        List<string> lines =
            [.. found.OrderBy(each => each.Line).Take(MaxListed).Select(each => $"{file}:{each.Line}: {OneLine(each.Text)}")];
        if (found.Count > MaxListed)
        {
            lines.Add($"{file}: and {found.Count - MaxListed} more");
        }

        return lines;
    }

    private static string OneLine(string text) =>
        string.Concat(text.Take(MaxLine).Select(each => char.IsControl(each) ? ' ' : each));
}
