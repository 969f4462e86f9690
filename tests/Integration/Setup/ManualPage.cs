using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>The commands on a page of the manual.</summary>
internal static class ManualPage
{
    /// <summary>Each block of shell commands, in order.</summary>
    public static string[] Commands(string page) =>
        [.. ManualBlock.In("sh").Where(block => block.Page == page).Select(block => block.Code)];
}
