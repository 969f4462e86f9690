using System.Text.RegularExpressions;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>Reads sbd's settings, which are an environment file of systemd: no shell sees them.</summary>
internal static partial class SbdReader
{
    public static SettingBag Read(SourceText source)
    {
        var settings = new SettingBag(source.Place);
        List<string> parts = [];
        Place first = source.Place;
        foreach ((Place place, string line) in source.Lines().Where(line => line.Text[0] != ';'))
        {
            first = parts.Count == 0 ? place : first;
            parts.Add(line.TrimEnd('\\'));
            if (!line.EndsWith('\\'))
            {
                settings.Set(Assignment().Match(string.Concat(parts)) is { Success: true } match
                    ? new Setting(match.Groups["name"].Value, match.Groups["value"].Value.Trim(), first)
                    : throw first.Error("expected NAME=VALUE, with any quotes around the whole value."));
                parts.Clear();
            }
        }

        return parts.Count > 0 ? throw first.Error("the file ends after a '\\'. Check that it is complete.")
            : string.IsNullOrWhiteSpace(source.Text) ? throw first.Error("is empty. Copy it again, or leave it out.")
            : settings;
    }

    [GeneratedRegex("""^(?:export\s+)?(?<name>\w{1,128})\s*=(?>\s*)"""
        + """(?:"(?<value>[^"]*)"\s*(?:#.*)?|'(?<value>[^']*)'\s*(?:#.*)?|(?<value>[^"']*))$""")]
    private static partial Regex Assignment();
}
