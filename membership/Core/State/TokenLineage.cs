namespace Cluster.Membership;

/// <summary>Which tokens go back to a user.</summary>
public static class TokenLineage
{
    /// <summary>The ids of the tokens that a user issued, and of those that were issued with one of them.</summary>
    /// <param name="user">The user's name.</param>
    /// <param name="tokens">All tokens. The API records an issuer as <c>PROVEN</c> or <c>CLAIMED (PROVEN)</c>.</param>
    public static IReadOnlyList<string> Of(string user, IReadOnlyList<(string Id, string Who)> tokens)
    {
        List<string> found = [];
        Queue<string> issuers = new([user]);
        while (issuers.TryDequeue(out string? issuer))
        {
            foreach ((string id, string who) in tokens)
            {
                if ((who == issuer || who.EndsWith($" ({issuer})", StringComparison.Ordinal)) && !found.Contains(id))
                {
                    found.Add(id);
                    issuers.Enqueue(id);
                }
            }
        }

        return found;
    }
}
