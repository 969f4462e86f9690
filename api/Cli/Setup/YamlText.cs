using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>Writes YAML values on one line.</summary>
internal static class YamlText
{
    private static readonly string[] s_keywords = ["null", "true", "false", "yes", "no", "on", "off", "y", "n"];

    /// <summary>A JSON string is a YAML scalar, except that YAML has no escape for half of a surrogate pair.</summary>
    public static string Quoted(string text) => $"\"{string.Concat(text.EnumerateRunes().Select(Escaped))}\"";

    /// <summary>A string, quoted unless every reader takes it for a string without quotes.</summary>
    public static string Scalar(string text) =>
        IsWord(text) && char.IsAsciiLetter(text[0]) && !s_keywords.Contains(text, StringComparer.OrdinalIgnoreCase)
            ? text
            : Quoted(text);

    /// <summary>A value as the user typed it, so that a number or a flag stays one.</summary>
    public static string Untyped(string text) => IsWord(text) ? text : Quoted(text);

    public static string List(IEnumerable<string> texts) => $"[{string.Join(", ", texts.Select(Scalar))}]";

    public static string Map(IEnumerable<KeyValuePair<string, string>> pairs) =>
        $"{{ {string.Join(", ", pairs.Select(pair => $"{Scalar(pair.Key)}: {Scalar(pair.Value)}"))} }}";

    /// <summary>A part of a parsed file, with its aliases written out.</summary>
    public static string Of(YamlNode node) => node switch
    {
        YamlScalarNode { Style: ScalarStyle.Plain, Value: null or "" or "~" } => "null",
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "<<" } => "<<",
        YamlScalarNode { Style: ScalarStyle.Plain, Value: { } plain } => Untyped(plain),
        YamlScalarNode scalar => Quoted(scalar.Value ?? ""),
        YamlSequenceNode list => $"[{string.Join(", ", list.Children.Select(Of))}]",
        _ => $"{{ {string.Join(", ", ((YamlMappingNode)node).Children.Select(pair => $"{Of(pair.Key)}: {Of(pair.Value)}"))} }}",
    };

    private static string Escaped(Rune letter) => letter.IsBmp
        ? JsonEncodedText.Encode(letter.ToString(), JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value
        : $"\\U{letter.Value:X8}";

    private static bool IsWord(string text) =>
        text.Length > 0 && text != "-" && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '+' or '/');
}
