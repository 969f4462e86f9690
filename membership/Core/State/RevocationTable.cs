using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Revoked certificates. Empty below <see cref="FeatureLevels.Revocations"/>. An entry is never changed.</summary>
internal sealed class RevocationTable(
    StateContext context, SettingsTable settings, TokenTable tokens, NodeTable nodes, VoterTable voters, QuorumRules quorum)
{
    /// <summary>For requested revocations, and again for those of removed nodes.</summary>
    private const int Limit = 5000;

    private const int KeyDigits = 64;
    private const long DetectionMarginMs = 30_000;

    private readonly List<Revocation> _all = [];

    public IReadOnlyList<Revocation> InForce { get; private set; } = [];

    /// <summary>A node that a revocation has cut off may count as up for this long.</summary>
    private long DetectionMs => DetectionMarginMs
        + (2 * (long)(settings.Values.Timing.Lease + settings.Values.Timing.ElectionTimeoutMax).TotalMilliseconds);

    public CommandOutcome Revoke(CertificateRevoke revoke)
    {
        if (!NodeRules.IsNodeName(revoke.Name, context.FeatureLevel) || revoke.Who.Length == 0
            || revoke.Key.Length is not (0 or KeyDigits) || !revoke.Key.All(char.IsAsciiHexDigitLower))
        {
            return context.Refused(
                OutcomeCode.Malformed,
                $"a revocation needs the names of the holder and the requester, and a key has {KeyDigits} hexadecimal digits");
        }

        if (revoke.IsNode && nodes.Find(revoke.Name) is { } node && IsNeeded(node))
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"without {node.Name} the cluster would have no quorum; bring another voter up first, or replace the CA. "
                + $"A node counts as missing for {DetectionMs / 1000} s after one of its certificates was revoked");
        }

        Revocation entry = Entry(revoke.IsNode, revoke.Name, revoke.Who, RevocationCause.Requested);
        entry.Key = revoke.Key;
        entry.IssuedThroughUnixS = Math.Max(entry.IssuedThroughUnixS, revoke.IssuedThroughUnixS);
        if (FindLike(entry) is null && _all.Count(IsRequested) >= Limit)
        {
            return context.Refused(OutcomeCode.Conflict, $"the limit of {Limit} revocations is reached; replace the CA instead");
        }

        Put(entry);
        if (revoke is { RevokesTokens: true, IsNode: false })
        {
            foreach (string id in TokenLineage.Of(revoke.Name, [.. tokens.All.Select(token => (token.Id, token.Who))]))
            {
                tokens.Revoke(new TokenRevoke { Id = id, Who = revoke.Who });
            }
        }

        return context.Accepted();
    }

    public void Removed(string name, NodeRemove remove)
    {
        if (remove.Revokes && context.FeatureLevel >= FeatureLevels.Revocations)
        {
            _all.RemoveAll(each => each.Name == name && each.Cause == RevocationCause.Readmitted);
            Put(Entry(isNode: true, name, remove.Who, RevocationCause.Removed));
        }
    }

    /// <summary>Refuses a node that comes with a revoked certificate. A join token overrules a removal.</summary>
    public CommandOutcome? Refuse(NodeAdd add)
    {
        Revocation? found = add.CertificateKey.Length == 0 ? null : InForce.FirstOrDefault(each =>
            each.IsNode && each.Name == add.Name
            && (each.Cause != RevocationCause.Removed || add.Token.Length == 0)
            && (each.Key.Length > 0 ? each.Key == add.CertificateKey : add.CertificateIssuedUnixS <= each.IssuedThroughUnixS));
        return found is null ? null : context.Refused(
            OutcomeCode.Conflict,
            $"this certificate of {add.Name} was revoked{(IsRequested(found) ? "" : " when the node was removed")}; "
            + $"ask an admin for a new one from 'clusterctl pki issue {add.Name}'");
    }

    /// <summary>The successor of a removed node must get in, even with a certificate from before the removal.</summary>
    public void Admitted(NodeAdd add)
    {
        int at = _all.FindIndex(each =>
            each.Name == add.Name && each.Cause is RevocationCause.Removed or RevocationCause.Readmitted);
        if (at < 0)
        {
            return;
        }

        Revocation entry = _all[at].Clone();
        _all.RemoveAt(at);
        entry.Cause = add.CertificateKey.Length == 0 ? RevocationCause.Readmitted : RevocationCause.Replaced;
        if (entry.Cause == RevocationCause.Replaced)
        {
            entry.IssuedThroughUnixS = Math.Min(entry.IssuedThroughUnixS, add.CertificateIssuedUnixS - 1);
        }

        Put(entry);
    }

    public void Save(SavedState saved) => saved.Revocations.AddRange(_all);

    public void Restore(SavedState saved)
    {
        _all.Clear();
        _all.AddRange(saved.Revocations);
        Publish();
    }

    private static bool IsRequested(Revocation entry) => entry.Cause == RevocationCause.Requested;

    /// <summary>The state does not know which certificate a node uses, so any revocation may cut it off.</summary>
    private bool IsNeeded(NodeRecord target)
    {
        bool Stays(NodeId voter) => nodes.Find(voter) is { IsSuspect: false } node
            && quorum.IsThereWithout(target, node)
            && !_all.Exists(each =>
                each.IsNode && each.Name == node.Name && IsRequested(each) && context.AtUnixMs - each.AtUnixMs < DetectionMs);
        return voters.Configuration.IsVoter(target.Id) && !voters.Configuration.IsDecidedBy(Stays);
    }

    private Revocation Entry(bool isNode, string name, string who, RevocationCause cause) => new()
    {
        IsNode = isNode,
        Name = name,
        IssuedThroughUnixS = context.AtUnixMs / 1000,
        Who = who,
        AtUnixMs = context.AtUnixMs,
        Cause = cause,
    };

    private Revocation? FindLike(Revocation entry) => _all.Find(each =>
        each.IsNode == entry.IsNode && each.Name == entry.Name && each.Key == entry.Key && each.Cause == entry.Cause);

    private void Put(Revocation entry)
    {
        if (FindLike(entry) is { } earlier)
        {
            // A proposer whose clock is behind must not make a certificate valid again.
            entry.IssuedThroughUnixS = Math.Max(entry.IssuedThroughUnixS, earlier.IssuedThroughUnixS);
            _all.Remove(earlier);
        }

        _all.Add(entry);
        if (_all.Count(each => !IsRequested(each)) > Limit)
        {
            _all.RemoveAt(_all.FindIndex(each => !IsRequested(each)));
        }

        Publish();
    }

    private void Publish() => InForce = [.. _all.Where(each => each.Cause != RevocationCause.Readmitted)];
}
