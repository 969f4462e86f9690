using Cluster.Api.Contract;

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
        headers.UserAgent.Count + headers.Accept.Count + headers.AcceptEncoding.Count > 0 ? document : document with
        {
            Values = SettingsKeys.Without(document.Values, s_laterKeys, out _),
            Given = SettingsKeys.Without(document.Given, s_laterKeys, out _),
        };
}
