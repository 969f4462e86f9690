using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Cli.Http;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Commands.Pki;

/// <summary>One run of <c>clusterctl pki renew-all</c>. A node that fails does not hold up the others.</summary>
/// <param name="authority">The CA.</param>
/// <param name="ask">Has a destination install a certificate, unless that is empty, and report.</param>
internal sealed class Renewal(CertificateAuthority authority, Func<string, string, Task<RenewalFacts>> ask)
{
    public const string Failed = "failed";

    private readonly List<(string Destination, CertificateIdentity Identity, RenewalFacts Facts)> _reached = [];
    private readonly List<(string Node, string Outcome, string Detail)> _results = [];
    private readonly HashSet<string> _tried = [];

    public int Days { get; init; } = CertificateAuthority.DefaultNodeDays;

    public required TimeSpan Within { get; init; }

    public bool NeedsQuorum { get; init; } = true;

    private IEnumerable<RenewalFacts> Quorate => _reached.Select(each => each.Facts).Where(facts => facts.IsQuorate);

    public async Task<List<(string Node, string Outcome, string Detail)>> RunAsync(string[] destinations, DateTimeOffset now)
    {
        foreach (string destination in destinations)
        {
            await ReachAsync(destination, null).ConfigureAwait(false);
        }

        string user = destinations[0][..(destinations[0].LastIndexOf('@') + 1)];
        RenewalFacts? guide = _reached.Select(each => each.Facts).MaxBy(facts => (facts.IsQuorate, facts.Members.Count));
        foreach ((string name, string host) in guide?.Members ?? [])
        {
            if (!_reached.Exists(each => each.Identity.Name == name))
            {
                await ReachAsync(user + host, name).ConfigureAwait(false);
            }
        }

        // A node that is cut off does not know of its own revocation, so every node's list counts.
        var revoked = new RevocationList(_reached.SelectMany(each => each.Facts.Revoked));
        foreach ((string destination, CertificateIdentity identity, RenewalFacts facts) in _reached)
        {
            try
            {
                RequireEntitled(identity, revoked);
                await RenewAsync(destination, identity.Name, facts.Certificate, now).ConfigureAwait(false);
            }
            catch (Exception error) when (error is CliException or CertificateException)
            {
                _results.Add((identity.Name, Failed, error.Message));
            }
        }

        return _results;
    }

    private static string Until(X509Certificate2 certificate) =>
        string.Create(CultureInfo.InvariantCulture, $"valid until {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}");

    private async Task ReachAsync(string destination, string? expected)
    {
        try
        {
            RenewalFacts? facts = _tried.Add(destination) ? await ask(destination, "").ConfigureAwait(false) : null;
            if (facts is not null && CertificateIdentity.OfPem(facts.Certificate) is { IsNode: true } identity
                && (expected ?? identity.Name) == identity.Name)
            {
                _reached.Add((destination, identity, facts));
            }
            else if (facts is not null || expected is not null)
            {
                _results.Add((expected ?? destination, Failed, $"{destination} did not show its certificate; check --ssh"));
            }
        }
        catch (CliException error)
        {
            _results.Add((expected ?? destination, Failed, error.Message));
        }
    }

    private void RequireEntitled(CertificateIdentity node, RevocationList revoked)
    {
        string? refusal = revoked.Covers(node) ? "its certificate is revoked; give it a new key with 'clusterctl pki renew'"
            : Quorate.Any(facts => !facts.Members.ContainsKey(node.Name)) ? "it is no member; leave it out of --ssh"
            : NeedsQuorum && !Quorate.Any()
                ? "no node with quorum answered, so revocations may be unknown; name another node, or add --without-quorum"
            : null;
        if (refusal is not null)
        {
            throw new CliException(ExitCode.Refused, refusal);
        }
    }

    private async Task RenewAsync(string destination, string node, string certificate, DateTimeOffset now)
    {
        using var old = X509Certificate2.CreateFromPem(certificate);
        if (new DateTimeOffset(old.NotAfter) - now > Within)
        {
            _results.Add((node, "unchanged", Until(old)));
            return;
        }

        string pem = authority.Renew(old, Days, now);
        await ask(destination, pem).ConfigureAwait(false);
        using var renewed = X509Certificate2.CreateFromPem(pem);
        _results.Add((node, "renewed", Until(renewed)));
    }
}
