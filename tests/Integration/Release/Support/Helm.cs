using System.Text.RegularExpressions;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Renders a chart without a Kubernetes API server.</summary>
internal static partial class Helm
{
    /// <summary>The kind and name of each object of an upgrade, which must render.</summary>
    public static async Task<string[]> ObjectsAsync(string chart, string values)
    {
        Assert.SkipUnless(Programs.Installed("helm"), Programs.Missing("helm"));

        // With an empty environment and home it finds no real cluster and no plug-in.
        using TemporaryFolder home = new();
        string manifests = await Command.RunAsync(
            "env", "-i", $"HOME={home.Path}", Programs.Find("helm")!,
            "template", "test", chart, "--is-upgrade", "--values", values);
        return [.. KindAndName().Matches(manifests).Select(match => $"{match.Groups["kind"]} {match.Groups["name"]}")];
    }

    [GeneratedRegex(@"(?m)^kind: (?<kind>\w+)\nmetadata:\n  name: ""?(?<name>[^""\n]+)")]
    private static partial Regex KindAndName();
}
