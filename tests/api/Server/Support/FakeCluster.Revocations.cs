using Cluster.Membership.Protocol;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests.Support;

internal sealed partial class FakeCluster
{
    private IEnumerable<Revocation> Revocations => _saved.Revocations.Where(each => each.Cause != RevocationCause.Readmitted);

    public bool IsRevoked(CertificateIdentity? certificate) => new RevocationList(
            Revocations.Select(each => new CertificateIdentity(each.IsNode, each.Name, each.Key, each.IssuedThroughUnixS)))
        .Covers(certificate);

    public Task<IReadOnlyList<Revocation>> ReadRevocationsAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<Revocation>>([.. Revocations]);
}
