using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Join tokens and access tokens.</summary>
internal sealed class TokenTable(StateContext context)
{
    /// <summary>How many tokens are kept; the useless ones go first.</summary>
    private const int TokenLimit = 100;

    private const int Sha256Bytes = 32;

    private readonly SortedDictionary<string, TokenRecord> _tokens = new(StringComparer.Ordinal);

    public IReadOnlyCollection<TokenRecord> All => _tokens.Values;

    public TokenRecord? Find(string id) => _tokens.GetValueOrDefault(id);

    public CommandOutcome Issue(TokenIssue issue)
    {
        if (!NodeRules.IsName(issue.Id) || issue.SecretSha256.Length != Sha256Bytes || issue.Who.Length == 0)
        {
            return context.Refused(
                OutcomeCode.Malformed,
                $"a token needs a name ({NodeRules.NameRule}), the SHA-256 of its secret ({Sha256Bytes} bytes), "
                + "and the issuer's name");
        }

        if (_tokens.TryGetValue(issue.Id, out TokenRecord? known))
        {
            if (known.SecretSha256.Span.SequenceEqual(issue.SecretSha256.Span) && known.Role == issue.Role)
            {
                return context.Accepted();
            }

            // The name of an access token says whose it is, and they need one again. That of a join token may stand for a
            // request, which is to be done once.
            bool isRenewal = known.Role != AccessRole.None
                && issue.Role != AccessRole.None
                && context.FeatureLevel >= FeatureLevels.Renewal;
            if (!isRenewal || known.WhyUseless(context.AtUnixMs) is null)
            {
                return context.Refused(
                    OutcomeCode.Conflict,
                    $"there is a token {issue.Id} with another secret; "
                    + $"{(isRenewal ? "revoke that first, or " : "")}give the new one another name");
            }

            _tokens.Remove(issue.Id);
        }

        if (_tokens.Count >= TokenLimit)
        {
            DropUselessTokens();
        }

        if (_tokens.Count >= TokenLimit)
        {
            return context.Refused(OutcomeCode.Conflict, $"the limit of {TokenLimit} valid tokens is reached; revoke some first");
        }

        _tokens.Add(issue.Id, new TokenRecord(issue.Id, issue.SecretSha256.ToByteArray())
        {
            ExpiresAtUnixMs = issue.ExpiresAtUnixMs,
            Uses = issue.Uses,
            Who = issue.Who,
            Role = issue.Role,
        });
        return context.Accepted();
    }

    public CommandOutcome Revoke(TokenRevoke revoke)
    {
        if (Find(revoke.Id) is not { } token)
        {
            return context.Refused(
                OutcomeCode.NotFound,
                $"there is no token {revoke.Id}; it may have been dropped after it was used up or had expired");
        }

        token.IsRevoked = true;
        return context.Accepted();
    }

    public CommandOutcome? Use(string id)
    {
        if (Find(id) is not { } token)
        {
            return context.Refused(OutcomeCode.NotFound, $"there is no join token {id}; ask an operator for a new one");
        }

        if (token.Role != AccessRole.None)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"the token {id} is for using the API, not for adding nodes; ask an operator for a join token");
        }

        if (token.WhyUseless(context.AtUnixMs) is { } why)
        {
            return context.Refused(OutcomeCode.WrongState, $"the join token {id} {why}; ask an operator for a new one");
        }

        if (Mutants.IsOn(context.Mutations, MembershipMutations.ReuseTokens))
        {
            return null;
        }

        token.Used++;
        return null;
    }

    public void Save(SavedState saved) => saved.Tokens.AddRange(_tokens.Values.Select(SavedForms.Of));

    public void Restore(SavedState saved)
    {
        _tokens.Clear();
        foreach (SavedToken token in saved.Tokens)
        {
            _tokens.Add(token.Id, SavedForms.ToToken(token));
        }
    }

    private void DropUselessTokens()
    {
        foreach (TokenRecord token in _tokens.Values.Where(token => token.WhyUseless(context.AtUnixMs) is not null).ToArray())
        {
            _tokens.Remove(token.Id);
        }
    }
}
