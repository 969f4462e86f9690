using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Fencing.Kubernetes;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>A worker's side of the exchange with the issuer. It has one CertificateSigningRequest open at a time.</summary>
internal sealed class EnrollmentClient(Installation installation, StateFolder folder, RoundLog log)
{
    private static readonly TimeSpan s_retryAfterRefusal = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _age = new();
    private string? _request;

    /// <returns>The stored enrollment if it is current, or a new one; null while the issuer has not granted it.</returns>
    public async Task<Enrollment?> AdvanceAsync(KubeApi api, string node, string address, Enrollment? stored)
    {
        // In this order, because the issuer publishes before it signs.
        JsonObject? request = _request is null
            ? null
            : await api.GetAsync($"{Installation.RequestsPath}/{_request}").ConfigureAwait(false);
        JsonObject map = await Installation.RequireAsync(api, installation.RosterPath).ConfigureAwait(false);
        Roster? roster = Installation.RosterOf(map);
        string authority = KubeApi.Text(map, "data", Installation.AuthorityItem);
        if (stored?.Self.Address == address && stored.IsCurrent(roster, authority, DateTimeOffset.UtcNow))
        {
            _request = null;
            return stored;
        }

        if (stored is not null && roster is not null && stored.Initial != roster.Initial)
        {
            // Its own cluster may have quorum too, and would grant the same locks.
            folder.Unconfigure();
            log.Write("This worker has the data of another cluster. Delete its state folder, and reboot it.");
            return null;
        }

        string name = MemberNames.Of(node);
        using var key = ECDsa.Create();
        key.ImportFromPem(CertificateFolder.ReadText(folder.KeyFile));
        if (request is null)
        {
            var claim = new WorkerClaim(address, stored?.Initial, stored?.Self.Id ?? 0);
            request = await api.CreateAsync(Installation.RequestsPath, RequestOf(name, key, claim)).ConfigureAwait(false);
            _request = KubeJson.NameOf(request);
            _age.Restart();
        }

        string certificate = KubeJson.Decode(request, "status", "certificate");
        JsonNode? refusal = KubeJson.Refusal(request);
        if (certificate.Length == 0 && refusal is null)
        {
            log.Write($"Waiting for the issuer to answer the certificate request {_request}. Its log has the reason.");
            return null;
        }

        if (refusal is null && roster?.Find(name) is { } entry && entry.Key == RosterEntry.FingerprintOf(key)
            && IsSignedBy(certificate, authority))
        {
            _request = null;
            log.Write($"Received a certificate for {name}, which is node {entry.Id} at {entry.Address}.");
            string former = stored?.Authority == authority ? stored.FormerAuthority : stored?.Authority ?? "";
            return new Enrollment(node, roster.Initial, entry, certificate, authority, former);
        }

        string reason = refusal is null ? "the CA or the members have changed since" : KubeApi.Text(refusal, "message");
        log.Write($"The certificate request {_request} has failed: {reason}.");
        _request = _age.Elapsed < s_retryAfterRefusal ? _request : null;
        return null;
    }

    private static bool IsSignedBy(string certificatePem, string authorityPem)
    {
        using var certificate = X509Certificate2.CreateFromPem(certificatePem);
        using var authority = X509Certificate2.CreateFromPem(authorityPem);
        byte[] expected = X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false).RawData;
        return certificate.Extensions.Any(extension => extension.RawData.AsSpan().SequenceEqual(expected));
    }

    private JsonObject RequestOf(string name, ECDsa key, WorkerClaim claim)
    {
        string pem = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        string annotation = JsonSerializer.Serialize(claim, EnrollmentJson.Default.WorkerClaim);
        return new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["generateName"] = $"{installation.Name}-{name}-",
                ["annotations"] = new JsonObject { [WorkerClaim.Annotation] = annotation },
            },
            ["spec"] = new JsonObject
            {
                ["signerName"] = installation.Signer,
                ["request"] = KubeJson.Encode(pem + "\n"),
                ["usages"] = new JsonArray("digital signature", "client auth", "server auth"),
            },
        };
    }
}
