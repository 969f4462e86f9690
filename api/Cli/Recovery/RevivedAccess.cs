using Cluster.Membership.Protocol;

namespace Cluster.Api.Cli.Recovery;

/// <summary>What a restore makes valid again. A backup can't know later revocations, so this names what it admits.</summary>
internal static class RevivedAccess
{
    public static string Warning(SavedState state, DateTimeOffset now)
    {
        IEnumerable<string> tokens = state.Tokens
            .Where(token => !token.Revoked && token.ExpiresAtUnixMs >= now.ToUnixTimeMilliseconds())
            .Where(token => token.Uses == 0 || token.Used < token.Uses)
            .Select(token => token.Id);
        IEnumerable<string> holders =
            state.Revocations.Where(each => each.Cause != RevocationCause.Readmitted).Select(each => each.Name).Distinct();
        return "warning: certificates and tokens that were revoked after this backup become valid again, and so do the "
            + $"certificates of nodes that were removed since. Its valid tokens: {Listed(tokens)}. "
            + $"It keeps revocations for: {Listed(holders)}. "
            + "Repeat later ones with 'clusterctl pki revoke', 'token revoke' and 'nodes remove'.";
    }

    private static string Listed(IEnumerable<string> names) => string.Join(", ", names.DefaultIfEmpty("none"));
}
