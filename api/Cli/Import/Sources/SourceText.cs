namespace Cluster.Api.Cli.Import.Sources;

/// <summary>The text of an input file.</summary>
internal sealed class SourceText(string path, string text)
{
    public Place Place => new(path);

    /// <summary>The text, with <c>\n</c> for every line ending.</summary>
    public string Text { get; } = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');

    /// <summary>The trimmed lines, without blank ones and those that begin with <c>#</c>.</summary>
    public IEnumerable<(Place Place, string Text)> Lines() => Text.Split('\n')
        .Select((line, index) => (Place: new Place(path, index + 1), Text: line.Trim()))
        .Where(line => line.Text.Length > 0 && line.Text[0] != '#');
}
