using System.Text.RegularExpressions;

namespace Cluster.Manual.Tests;

/// <summary>Resolves the relative links of Markdown pages, with GitHub's anchors for headings.</summary>
internal static partial class PageLinks
{
    /// <summary>The links of these pages that lead nowhere, or out of <paramref name="root"/>.</summary>
    public static IEnumerable<string> Broken(string root, IEnumerable<string> pages) =>
        from page in pages
        from link in Of(page)
        where !Resolve(page, link).StartsWith(root + '/', StringComparison.Ordinal) || !Exists(Resolve(page, link))
        select $"{Path.GetRelativePath(root, page)}: {link}";

    /// <summary>The absolute paths that a page links to, without anchors.</summary>
    public static IEnumerable<string> Targets(string page) => Of(page).Select(link => Resolve(page, link).Split('#')[0]);

    /// <summary>Whether a path exists, and also the heading that its <c>#anchor</c> names.</summary>
    public static bool Exists(string target) => target.Split('#') switch
    {
        [var file, var anchor] => File.Exists(file) && Anchors(file).Contains(anchor),
        _ => Path.Exists(target),
    };

    private static string Resolve(string page, string link) =>
        link.StartsWith('#') ? page + link : Path.GetFullPath(link, Path.GetDirectoryName(page)!);

    private static IEnumerable<string> Of(string page) => Link().Matches(Prose(page))
        .Select(link => link.Groups[1].Value)
        .Where(link => !link.Contains("://", StringComparison.Ordinal));

    private static IEnumerable<string> Anchors(string page) => Heading().Matches(Prose(page))
        .Select(heading => Punctuation().Replace(heading.Groups[1].Value, "").Replace(' ', '-').ToLowerInvariant());

    private static string Prose(string page) => CodeBlock().Replace(File.ReadAllText(page), "");

    [GeneratedRegex(@"(?ms)^ *```.*?^ *```")]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex("(?m)^#+ (.*)")]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
