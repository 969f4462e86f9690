using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Tests.Support;

/// <summary>A fenced code block of the manual or a README.</summary>
/// <param name="Page">The page's path in the repository.</param>
/// <param name="Line">The line of the opening fence.</param>
/// <param name="Language">As the fence names it; may be empty.</param>
/// <param name="Code">Without the indentation of the fence.</param>
public sealed partial record ManualBlock(string Page, int Line, string Language, string Code)
{
    public static IReadOnlyList<ManualBlock> All { get; } =
    [
        .. from page in Directory.GetFiles(Path.Combine(RepositoryLayout.Root, "docs"), "*.md", SearchOption.AllDirectories)
               .Select(path => Path.GetRelativePath(RepositoryLayout.Root, path))
               .Concat(["README.md", "packaging/nuget/README.md"]).Order(StringComparer.Ordinal)
           let text = File.ReadAllText(Path.Combine(RepositoryLayout.Root, page))
           from block in Block().Matches(text)
           let code = Regex.Replace(block.Groups["code"].Value, $"(?m)^{block.Groups["indent"].Value}", "")
           let line = text[..block.Index].Count(each => each == '\n') + 1
           select new ManualBlock(page, line, block.Groups["language"].Value, code),
    ];

    public static ManualBlock[] In(params string[] languages) => [.. All.Where(block => languages.Contains(block.Language))];

    public override string ToString() => $"{Page}:{Line}";

    [GeneratedRegex(@"(?ms)^(?<indent> *)```(?<language>\S*)\n(?<code>.*?)^ *```$")]
    private static partial Regex Block();
}
