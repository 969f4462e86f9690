using System.Security.Cryptography.X509Certificates;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>All that a worker needs, beside its key, to start without the API server.</summary>
/// <param name="Node">Its Node's name.</param>
/// <param name="Initial">The cluster's initial member.</param>
/// <param name="Self">This worker.</param>
/// <param name="Certificate">Its certificate, in PEM.</param>
/// <param name="Authority">The CA that signed it.</param>
/// <param name="FormerAuthority">The CA before that one, which other workers may still use; empty if there was none.</param>
internal sealed record Enrollment(
    string Node, RosterEntry Initial, RosterEntry Self, string Certificate, string Authority, string FormerAuthority)
{
    /// <summary>Whether it is as published, and its certificate has more than half of its time left.</summary>
    public bool IsCurrent(Roster? roster, string authority, DateTimeOffset now)
    {
        using var certificate = X509Certificate2.CreateFromPem(Certificate);
        return roster?.Find(Self.Name) == Self && authority == Authority
            && now < certificate.NotBefore + ((certificate.NotAfter - certificate.NotBefore) / 2);
    }
}
