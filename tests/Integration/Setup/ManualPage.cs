using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Setup;

/// <summary>The commands on a page of the manual.</summary>
internal static partial class ManualPage
{
    /// <summary>Each block of shell commands, in order.</summary>
    public static string[] Commands(string page) =>
        [.. Block().Matches(File.ReadAllText(Path.Combine(RepositoryLayout.Root, page))).Select(block => block.Groups[1].Value)];

    [GeneratedRegex("^```sh\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
