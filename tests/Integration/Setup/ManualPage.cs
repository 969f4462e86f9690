using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>The commands on a page of the manual.</summary>
internal static class ManualPage
{
    /// <summary>Each block of shell commands, in order.</summary>
    public static string[] Commands(string page)
    {
        string[] blocks = [.. ManualBlock.In("sh").Where(block => block.Page == page).Select(block => block.Code)];
        Assert.NotEmpty(blocks);
        return blocks;
    }

    /// <summary>All blocks as one script.</summary>
    public static string Script(string page) => string.Concat(Commands(page));

    /// <summary>Fills in what the manual leaves to the reader.</summary>
    public static string With(this string commands, string placeholder, string value)
    {
        Assert.Contains(placeholder, commands, StringComparison.Ordinal);
        return commands.Replace(placeholder, value, StringComparison.Ordinal);
    }
}
