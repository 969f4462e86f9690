using Cluster.Api.Contract;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Api.Server.Settings;

/// <summary>
/// The clusterctl of 0.7.0 and before refuses an answer with a setting that it does not know. It names no version, but unlike
/// browsers, curl and most libraries it sends none of three usual headers.
/// </summary>
internal static class OlderCallers
{
    private static readonly string[] s_laterKeys = ["timing.toleranceMs", "fencing.rebootsMax", "fencing.stableAfterMs"];

    /// <summary>The document as the caller can read it.</summary>
    public static SettingsDocument Fit(SettingsDocument document, IHeaderDictionary headers) =>
        !IsNameless(headers) ? document : document with
        {
            Values = SettingsKeys.Without(document.Values, s_laterKeys, out _),
            Given = SettingsKeys.Without(document.Given, s_laterKeys, out _),
        };

    /// <summary>Whether the caller is a clusterctl that fails on a backup of this feature level. 0.8.0 names itself.</summary>
    public static bool RefusesBackupAt(uint level, IHeaderDictionary headers) => IsNameless(headers)
        ? level > FeatureLevels.EarnedEvidence
        : level > FeatureLevels.Tolerance && headers.UserAgent.ToString().StartsWith("clusterctl/0.8.", StringComparison.Ordinal);

    private static bool IsNameless(IHeaderDictionary headers) =>
        headers.UserAgent.Count + headers.Accept.Count + headers.AcceptEncoding.Count == 0;
}
