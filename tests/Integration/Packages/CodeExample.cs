using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Packages;

/// <summary>A block of C# in the manual.</summary>
/// <param name="Name">Its page and line, fit for a folder's name.</param>
/// <param name="Code">As the page shows it.</param>
internal sealed partial record CodeExample(string Name, string Code)
{
    /// <summary>One that declares a namespace is a file of a larger program.</summary>
    public bool IsProgram => !NamespaceLine().IsMatch(Code);

    public static CodeExample[] All() =>
    [
        .. from page in Directory.GetFiles(Path.Combine(RepositoryLayout.Root, "docs"), "*.md", SearchOption.AllDirectories)
               .Select(path => Path.GetRelativePath(RepositoryLayout.Root, path))
               .Concat(["README.md", "packaging/nuget/README.md"]).Order(StringComparer.Ordinal)
           let text = File.ReadAllText(Path.Combine(RepositoryLayout.Root, page))
           from block in Block().Matches(text)
           let line = text[..block.Index].Count(each => each == '\n') + 1
           select new CodeExample($"{page[..^3].Replace('/', '_')}_{line}", block.Groups[1].Value),
    ];

    [GeneratedRegex("^ *```(?:csharp|cs|c#)\n(.*?)^ *```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex("^ *namespace ", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();
}
