using System.CommandLine;
using System.Text.Json;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>An option for an enum, whose values are written as everywhere else (<c>observed-off</c>) or by their names.</summary>
internal sealed class WordOption<T> : Option<string>
    where T : struct, Enum
{
    private readonly (string Word, T Value)[] _aliases;

    public WordOption(string name, T otherwise, params (string Word, T Value)[] aliases)
        : base(name)
    {
        _aliases = aliases;
        string[] words =
            [.. Enum.GetNames<T>().Select(JsonNamingPolicy.KebabCaseLower.ConvertName), .. aliases.Select(alias => alias.Word)];
        DefaultValueFactory = _ => JsonNamingPolicy.KebabCaseLower.ConvertName(otherwise.ToString());
        CompletionSources.Add([.. words, .. Enum.GetNames<T>()]);
        Validators.Add(result =>
        {
            if (result.Tokens is [{ } token] && Find(token.Value) is null)
            {
                result.AddError($"{name}: '{token.Value}' is not known. Write one of: {string.Join(", ", words)}.");
            }
        });
    }

    public T Read(ParseResult parsed) => Find(parsed.GetRequiredValue(this))!.Value;

    private T? Find(string text) =>
        Array.FindIndex(_aliases, alias => alias.Word.Equals(text, StringComparison.OrdinalIgnoreCase)) is >= 0 and int at
            ? _aliases[at].Value
            : Enum.TryParse(text.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out T value)
                && Enum.IsDefined(value) && text[0] != '-' && !text.Contains(',', StringComparison.Ordinal) ? value : null;
}
