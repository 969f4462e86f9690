using System.Text.RegularExpressions;
using Cluster.Membership;

namespace Cluster.Api.Server.Hosting;

/// <summary>Whether a release can run at the cluster's feature level. Only the release that is being left can know.</summary>
internal static partial class ReleaseFit
{
    /// <summary>The release that a program's or a package's version begins with; null if it is no version.</summary>
    public static Version? Parse(string? text) =>
        Version.TryParse(Numbers().Match(text ?? "").Groups[1].Value, out Version? release) ? release : null;

    /// <summary>Why the release can't; null if it can.</summary>
    public static string? Objection(Version release, uint level) => FeatureLevels.OfRelease(release) >= level
        ? null
        : $"release {release} supports feature level {FeatureLevels.OfRelease(release)}, and the cluster runs at {level}";

    [GeneratedRegex(@"^(?:[0-9]+:)?([0-9]+(?:\.[0-9]+){1,2})")]
    private static partial Regex Numbers();
}
