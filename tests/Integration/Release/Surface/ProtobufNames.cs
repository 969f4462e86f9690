using System.Text.RegularExpressions;

namespace Cluster.Integration.Tests.Release;

/// <summary>Lists the messages, fields, enum values and gRPC methods in the product's .proto files, one a line.</summary>
/// <remarks>A line names the package and not the file, so a definition may move to another file of its package.</remarks>
internal static partial class ProtobufNames
{
    private static readonly string[] s_folders = ["api", "dlm-adapter", "fencing-agents", "membership"];

    public static IEnumerable<string> InSource(string root) => s_folders
        .SelectMany(folder => Directory.GetFiles(Path.Combine(root, folder), "*.proto", SearchOption.AllDirectories))
        .SelectMany(file => InFile(File.ReadAllText(file)));

    private static IEnumerable<string> InFile(string text)
    {
        Stack<string> scopes = [];
        foreach (Match statement in Statement().Matches(Comment().Replace(text, "")))
        {
            string[] words = statement.Groups["words"].Value.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
            switch (statement.Groups["end"].Value, words)
            {
                case (";", [] or ["syntax" or "import" or "option" or "reserved", ..]):
                    break;
                case (";", ["package", string package]):
                    scopes.Push(package);
                    break;
                case ("{", ["message" or "enum" or "service" or "oneof", string name]):
                    scopes.Push($"{scopes.Peek()}.{name}");
                    yield return $"{scopes.Peek()}: {words[0]}";
                    break;
                case (";", _):
                    yield return $"{scopes.Peek()} {string.Join(' ', words)}";
                    break;
                case ("}", []):
                    scopes.Pop();
                    break;
                default:
                    throw new FormatException($"ProtobufNames does not know the statement '{statement.Value.Trim()}'");
            }
        }
    }

    [GeneratedRegex("//.*")]
    private static partial Regex Comment();

    [GeneratedRegex("(?<words>[^;{}]*)(?<end>[;{}])")]
    private static partial Regex Statement();
}
