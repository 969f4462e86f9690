using Cluster.Api.Contract;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Api.Server.Settings;

/// <summary>
/// A released clusterctl refuses an answer with a setting that it does not know. Up to 0.7.0 it names no version, but unlike
/// browsers, curl and most libraries it sends none of three usual headers.
/// </summary>
internal static class OlderCallers
{
    private static readonly string[] s_keysOfLevel12 = ["timing.toleranceMs", "fencing.rebootsMax", "fencing.stableAfterMs"];
    private static readonly string[] s_keysOfLevel13 = ["groups.killAfterMs", "fencing.revokeRemoved"];

    /// <summary>The document as the caller can read it.</summary>
    public static SettingsDocument Fit(SettingsDocument document, IHeaderDictionary headers) =>
        IsNameless(headers) ? Without(document, [.. s_keysOfLevel12, .. s_keysOfLevel13])
        : IsOfLevel12(headers) ? Without(document, s_keysOfLevel13)
        : document;

    /// <summary>Whether the caller is a clusterctl that fails on a backup of this feature level. 0.8.0 names itself.</summary>
    public static bool RefusesBackupAt(uint level, IHeaderDictionary headers) => IsNameless(headers)
        ? level > FeatureLevels.EarnedEvidence
        : level > FeatureLevels.Tolerance && IsOfLevel12(headers);

    /// <summary>
    /// Whether a caller that leaves out <c>force</c> insists on a fence. Programs that were written before that key rely on it. A
    /// newer clusterctl can't send it as false, because a released daemon would refuse the key.
    /// </summary>
    public static bool InsistsOnFence(IHeaderDictionary headers) =>
        !headers.UserAgent.ToString().StartsWith("clusterctl/", StringComparison.Ordinal) || IsOfLevel12(headers)
        || headers.UserAgent.ToString().StartsWith("clusterctl/0.9.", StringComparison.Ordinal);

    private static SettingsDocument Without(SettingsDocument document, string[] keys) => document with
    {
        Values = SettingsKeys.Without(document.Values, keys, out _),
        Given = SettingsKeys.Without(document.Given, keys, out _),
    };

    private static bool IsOfLevel12(IHeaderDictionary headers) =>
        headers.UserAgent.ToString().StartsWith("clusterctl/0.8.", StringComparison.Ordinal);

    private static bool IsNameless(IHeaderDictionary headers) =>
        headers.UserAgent.Count + headers.Accept.Count + headers.AcceptEncoding.Count == 0;
}
