using System.Text.RegularExpressions;
using Cluster.Api.Planning.Input;
using Cluster.Api.Supervision;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Export;

/// <summary>Finds the secrets in plain text that the cluster has accepted, such as within a shell command. Pure.</summary>
internal static partial class ExportSecrets
{
    private static readonly char[] s_separators = [' ', '\t', '\n', '"', '\'', ';', '&', '?', ','];

    public static bool InDeviceParameter(string name, string value) =>
        value.Length > 0 && !SecretSource.IsReference(value) && (SecretNames.IsLikely(name) || InParameter(name, value));

    public static bool InParameter(string name, string value) =>
        ServiceSecrets.IsLikely(name, value) || InArgument([value], 0);

    /// <summary>An argument may be a command line of its own.</summary>
    public static bool InArgument(string[] words, int at)
    {
        string[] inner = words[at].Split(s_separators, StringSplitOptions.RemoveEmptyEntries);
        return IsSecret(words, at) || Header().IsMatch(words[at])
            || Enumerable.Range(0, inner.Length).Any(i => IsSecret(inner, i));
    }

    private static bool IsSecret(string[] words, int at)
    {
        string word = words[at];
        string option = at > 0 && Option().IsMatch(words[at - 1]) && !word.StartsWith('-') ? words[at - 1] : "";
        bool Runs(string program) =>
            words.Take(at).Any(each => Path.GetFileName(each).StartsWith(program, StringComparison.Ordinal));
        return IsNamed(option, word)
            || (word.Split('=', 2) is [var name, var value] && !name.Any(char.IsWhiteSpace) && IsNamed(name, value))
            || (word is ['-', 'p', _, ..] && (Runs("mysql") || Runs("mariadb")))
            || option switch
            {
                "-u" or "--user" => Runs("curl") && word.Contains(':', StringComparison.Ordinal),
                "-a" => Runs("redis-cli"),
                "-P" => Runs("ipmitool"),
                "-p" => Runs("sshpass"),
                _ => false,
            };
    }

    private static bool IsNamed(string name, string value) => ServiceSecrets.IsLikely(name.Replace('-', '_'), value);

    // An option such as --no-password takes no value.
    [GeneratedRegex(@"^-(?!-no-)[\w.-]+$")]
    private static partial Regex Option();

    [GeneratedRegex(@"(authorization|-token|api-?key): *\S", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Header();
}
