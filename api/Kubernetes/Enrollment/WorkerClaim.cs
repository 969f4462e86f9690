namespace Cluster.Api.Cli.Kubernetes;

/// <summary>What a worker states in an annotation of its CertificateSigningRequest.</summary>
/// <param name="Address">Its peer address, as IP:PORT.</param>
/// <param name="Initial">The initial member of the cluster whose data it has; null for a new worker.</param>
/// <param name="Id">Its node id in that cluster.</param>
internal sealed record WorkerClaim(string Address, RosterEntry? Initial = null, uint Id = 0)
{
    public const string Annotation = "cluster.internal/worker";
}
