using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Fencing.Kubernetes;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Kubernetes.Issuing;

/// <summary>The CA in its Secret, and the CertificateSigningRequests that are addressed to it.</summary>
internal sealed class Signer(Installation installation, string clusterId, RoundLog log)
{
    private const string KeyItem = "ca.key";

    /// <summary>Opens the CA, and first creates it if the Secret is empty.</summary>
    public async Task<CertificateAuthority> OpenAsync(KubeApi api)
    {
        JsonObject secret = await Installation.RequireAsync(api, installation.SecretPath).ConfigureAwait(false);
        if (KubeApi.Text(secret, "data", KeyItem).Length == 0)
        {
            using var created = CertificateAuthority.Create(clusterId, CertificateAuthority.DefaultDays, DateTimeOffset.UtcNow);
            using ECDsa key = created.Certificate.GetECDsaPrivateKey()!;
            var data = new JsonObject
            {
                [Installation.AuthorityItem] = KubeJson.Encode(created.Certificate.ExportCertificatePem() + "\n"),
                [KeyItem] = KubeJson.Encode(key.ExportPkcs8PrivateKeyPem() + "\n"),
            };
            if (await api.MergeAsync(installation.SecretPath, KubeJson.PatchOf(secret, "data", data)).ConfigureAwait(false))
            {
                log.Write($"Created the CA of cluster {clusterId}.");
            }

            secret = await Installation.RequireAsync(api, installation.SecretPath).ConfigureAwait(false);
        }

        var authority = CertificateAuthority.FromPem(
            KubeJson.Decode(secret, "data", Installation.AuthorityItem), KubeJson.Decode(secret, "data", KeyItem));
        if (authority.ClusterId != clusterId)
        {
            authority.Dispose();
            throw new CliException(
                ExitCode.Refused, $"The CA is that of cluster {authority.ClusterId}, not {clusterId}. Keep the cluster's id.");
        }

        return authority;
    }

    /// <summary>The requests that have no answer, the newest first.</summary>
    public async Task<JsonObject[]> PendingAsync(KubeApi api)
    {
        string selector = Uri.EscapeDataString($"spec.signerName={installation.Signer}");
        List<JsonObject> all = await api.ListAsync($"{Installation.RequestsPath}?fieldSelector={selector}").ConfigureAwait(false);
        return
        [
            .. all.Where(each => KubeApi.Text(each, "status", "certificate").Length == 0 && KubeJson.Refusal(each) is null)
                .OrderByDescending(each => KubeApi.Text(each, "metadata", "creationTimestamp"), StringComparer.Ordinal),
        ];
    }

    public async Task SignAsync(KubeApi api, Applicant applicant, CertificateAuthority authority)
    {
        string[] hosts =
        [
            IPEndPoint.Parse(applicant.Claim.Address).Address.ToString(), applicant.Node, "localhost", "127.0.0.1", "::1",
            $"{installation.Name}.{installation.Namespace}.svc",
        ];
        string certificate = authority.Sign(
            KubeJson.Decode(applicant.Request, "spec", "request"),
            applicant.Name,
            [.. hosts.Distinct().Where(host => Uri.CheckHostName(host) != UriHostNameType.Unknown)],
            CertificateAuthority.DefaultNodeDays,
            DateTimeOffset.UtcNow);
        if (KubeJson.Condition(applicant.Request, "Approved") is null)
        {
            await DecideAsync(api, applicant.Request, "Approved", $"it comes from {applicant.Node}").ConfigureAwait(false);
        }

        var patch = new JsonObject { ["status"] = new JsonObject { ["certificate"] = KubeJson.Encode(certificate) } };
        await api.MergeAsync($"{PathOf(applicant.Request)}/status", patch).ConfigureAwait(false);
    }

    /// <summary>An approval can't be withdrawn, so a request that has one fails instead.</summary>
    public Task<bool> DenyAsync(KubeApi api, JsonObject request, string reason) =>
        DecideAsync(api, request, KubeJson.Condition(request, "Approved") is null ? "Denied" : "Failed", reason);

    private static string PathOf(JsonObject request) =>
        $"{Installation.RequestsPath}/{Uri.EscapeDataString(KubeJson.NameOf(request))}";

    private Task<bool> DecideAsync(KubeApi api, JsonObject request, string type, string reason)
    {
        log.Write($"{type} the certificate request {KubeJson.NameOf(request)}: {reason}.");
        JsonArray conditions = request["status"]?["conditions"]?.DeepClone() as JsonArray ?? [];
        conditions.Insert(0, new JsonObject { ["type"] = type, ["status"] = "True", ["message"] = reason });
        return api.MergeAsync(
            $"{PathOf(request)}/approval", KubeJson.PatchOf(request, "status", new JsonObject { ["conditions"] = conditions }));
    }
}
