using System.CommandLine;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// Finds where the command begins, so that <c>--</c> is optional, as for flock(1). The parser would take the command's options
/// for its own, and a name that begins with <c>@</c> for a file of arguments.
/// </summary>
internal sealed class LockArguments(string[] words, Option[] known)
{
    private const string Separator = "--";

    private readonly List<string> _options = [];
    private int _at;

    /// <summary>For <c>lock</c>: the options, <c>--</c>, the name and the command. Any other line is returned as it is.</summary>
    public static string[] Separate(string[] words, RootCommand root)
    {
        LockArguments before = new(words, [.. root.Options]);
        before.TakeOptions();
        if (before.Next != LockCommand.Name)
        {
            return words;
        }

        Command command = root.Subcommands.Single(each => each.Name == LockCommand.Name);
        LockArguments own = new(words[(before._at + 1)..], [.. command.Options, .. root.Options]);
        return own.Separate() is { } separated ? [.. words[..(before._at + 1)], .. separated] : words;
    }

    private string? Next => words.ElementAtOrDefault(_at);

    // Null if it is not clear which word is the name. LockCommand refuses such a line.
    private string[]? Separate()
    {
        TakeOptions();
        bool isMarked = TryTakeSeparator();
        if (Next is not { } name)
        {
            return null;
        }

        _at++;
        TakeOptions();
        bool isSeparated = TryTakeSeparator();
        if (!isSeparated && !isMarked && (name.StartsWith('-') || Next is ['-', ..]))
        {
            return null; // a mistyped option
        }

        // "lock -- echo rm x" has more likely lost its name, an empty variable, than it means the lock "echo".
        return !isMarked || !IsProgram(name) ? [.. _options, Separator, name, .. words[_at..]] : [.. _options];
    }

    private static bool IsProgram(string name)
    {
        string folders = name.Contains('/') ? "." : Environment.GetEnvironmentVariable("PATH") ?? "/bin:/usr/bin";
        return folders.Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name))
            .Any(path => File.Exists(path) && new FileInfo(path).UnixFileMode.HasFlag(UnixFileMode.UserExecute));
    }

    private bool TryTakeSeparator()
    {
        bool isThere = Next == Separator;
        _at += isThere ? 1 : 0;
        return isThere;
    }

    private void TakeOptions()
    {
        while (Next is { } word && Expand(word) is [.., string last] expanded)
        {
            _at++;
            _options.AddRange(expanded);
            if (Find(last) is { } option && Next is { } value && (TakesValue(option) || IsValueOfFlag(value)))
            {
                _options.Add(value);
                _at++;
            }
        }
    }

    // Without a separator, "true" is the command.
    private bool IsValueOfFlag(string value) => bool.TryParse(value, out _) && words.Skip(_at).Contains(Separator);

    // The options in one word, such as -xn or -w5; none if it is no option.
    private List<string> Expand(string word)
    {
        if (word.Length > 2 && word[0] == '-' && Find(word.Split('=', ':')[0]) is not null)
        {
            return [word];
        }

        List<string> expanded = [];
        for (int at = 1; at < word.Length && word[0] == '-'; at++)
        {
            string rest = word[(at + 1)..];

            // flock's -e is --exclusive, and that of all other commands is --endpoint, whose value has a scheme.
            string value = rest.Length > 0 ? rest : words.ElementAtOrDefault(_at + 1) ?? "";
            bool isEndpoint = value.Split(':') is ["unix" or "http" or "https", _, ..];
            string name = word[at] == 'e' && !isEndpoint ? "-x" : $"-{word[at]}";
            if (Find(name) is not { } option)
            {
                return [];
            }

            if (TakesValue(option) && rest.Length > 0)
            {
                return [.. expanded, $"{option.Name}={rest}"];
            }

            expanded.Add(name);
        }

        return expanded;
    }

    private Option? Find(string name) => Array.Find(known, each => each.Name == name || each.Aliases.Contains(name));

    private static bool TakesValue(Option option) => option.Arity.MinimumNumberOfValues > 0;
}
