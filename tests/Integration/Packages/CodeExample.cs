using System.Text.RegularExpressions;
using Cluster.Tests.Support;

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
        .. ManualBlock.In("csharp", "cs", "c#")
            .Select(block => new CodeExample($"{block.Page[..^3].Replace('/', '_')}_{block.Line}", block.Code)),
    ];

    [GeneratedRegex("^ *namespace ", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();
}
