using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// Reads one YAML document within stated limits. In the result, aliases and merge keys are resolved, and every key is a scalar
/// that occurs once in its mapping.
/// </summary>
public static class YamlFile
{
    /// <summary>How deeply lists and mappings may be nested.</summary>
    public const int MaxDepth = 32;

    /// <summary>How many keys and values a document may have, with its aliases expanded.</summary>
    public const int MaxValues = 200_000;

    /// <summary>How many characters they may have together.</summary>
    public const int MaxCharacters = 4 * 1024 * 1024;

    /// <summary>The root of a file's document.</summary>
    /// <exception cref="ConfigurationException">The file can't be read, is beyond a limit, or is not YAML.</exception>
    public static YamlNode? Read(string path) => Read(path, "");

    /// <summary>The same, with advice for a file that can't be read.</summary>
    /// <remarks>See <see cref="Parse"/> for the mistakes.</remarks>
    public static YamlNode? Read(string path, string advice, ISet<(long Line, string Cause)>? mistakes = null) =>
        Parse(ReadText(path, advice), path, mistakes);

    /// <summary>A file's text, for <see cref="Parse"/>.</summary>
    /// <exception cref="ConfigurationException">The file can't be read, or is beyond a limit.</exception>
    public static string ReadText(string path, string advice)
    {
        try
        {
            return BoundedFile.ReadText(path, FileLimit.Configuration);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"{path}: can't be read: {error.Message} {advice}".TrimEnd());
        }
    }

    /// <summary>The same for a text; <paramref name="path"/> names it in messages.</summary>
    /// <exception cref="ConfigurationException">The text is beyond a limit, or is not YAML.</exception>
    /// <remarks>
    /// Given <paramref name="mistakes"/>, those that a release accepted are added to it instead of refused: an unknown tag is
    /// ignored, and a stray character stays in its value.
    /// </remarks>
    public static YamlNode? Parse(string text, string path, ISet<(long Line, string Cause)>? mistakes = null)
    {
        // DOS editors end a file with Ctrl-Z.
        text = text.TrimStart('\uFEFF').TrimEnd('\0', '\u001A');
        if (YamlDiagnosis.OtherFormat(text) is { } format)
        {
            throw Refusal(format.Line, format.Cause);
        }

        var scanner = new YamlScanner(text);
        try
        {
            return YamlTree.Read(new Parser(scanner)) is { } root
                ? YamlExpansion.Of(root, mistakes)
                : throw Refusal(1, "is empty; it must hold one YAML document");
        }
        catch (YamlRuleException error)
        {
            // A misplaced bracket can be valid YAML that breaks a rule: "- [::1]:7100" has a list as its key.
            throw YamlDiagnosis.FirstMistake(text) is { Cause: YamlDiagnosis.UnquotedIpv6 } mistake && mistake.Line == error.Line
                ? Refusal(mistake.Line, mistake.Cause)
                : Refusal(error.Line, error.Message);
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException or IOException)
        {
            // The parser reports where it gave up, which may be far below the mistake, and sometimes no place at all.
            long reached = scanner.CurrentPosition.Line;
            throw YamlDiagnosis.FirstMistake(text) is { } mistake && mistake.Line <= reached
                ? Refusal(mistake.Line, mistake.Cause)
                : Refusal(
                    error is YamlException { Start: { Index: > 0 } start } ? start.Line : reached,
                    $"is not valid YAML: {error.Message.TrimEnd('.')}. Check the indentation and the colon after the key, "
                    + "and quote a value that contains ': ' or begins with punctuation");
        }

        ConfigurationException Refusal(long line, string cause) => new($"{path}:{line}: {cause}");
    }
}
