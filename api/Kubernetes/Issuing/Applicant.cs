using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes.Issuing;

/// <summary>A worker whose request for a certificate comes from its own Node.</summary>
/// <param name="Node">The Node's name.</param>
/// <param name="Key">The fingerprint of its key.</param>
/// <param name="Claim">What it states.</param>
/// <param name="Request">The CertificateSigningRequest.</param>
internal sealed record Applicant(string Node, string Key, WorkerClaim Claim, JsonObject Request)
{
    public string Name => MemberNames.Of(Node);

    /// <summary>Checks a request by its account and its Node, which the API server records from the requester's token.</summary>
    public static (Applicant? Applicant, string Refusal) Check(
        JsonObject request, Installation installation, IReadOnlyList<JsonObject> selected)
    {
        string name = Extra("node-name");
        if (KubeApi.Text(request, "spec", "username") != installation.WorkerAccount || name.Length == 0)
        {
            return (null, $"only a pod of {installation.WorkerAccount} may ask, on Kubernetes 1.30 or later");
        }

        if (selected.FirstOrDefault(each => KubeJson.NameOf(each) == name) is not { } node)
        {
            return (null, $"the DaemonSet does not select a Node {name}");
        }

        try
        {
            var content = CertificateRequest.LoadSigningRequestPem(
                KubeJson.Decode(request, "spec", "request"), HashAlgorithmName.SHA256);
            if (content.SubjectName.Name != $"CN={MemberNames.Of(name)}")
            {
                return (null, $"a pod on the Node {name} may ask only for the name {MemberNames.Of(name)}");
            }

            WorkerClaim? claim = JsonSerializer.Deserialize(
                KubeApi.Text(request, "metadata", "annotations", WorkerClaim.Annotation), EnrollmentJson.Default.WorkerClaim);
            if (claim is null || !HasAddress(node, claim.Address))
            {
                return (null, $"its address is not one of the Node {name}");
            }

            using ECDsa? key = content.PublicKey.GetECDsaPublicKey();
            return key is { KeySize: >= 256 }
                ? (new Applicant(name, RosterEntry.FingerprintOf(key), claim, request), "")
                : (null, "its key is not an ECDSA key of at least 256 bits");
        }
        catch (Exception error) when (error is CryptographicException or JsonException or NotSupportedException)
        {
            return (null, "it was not made by 'clusterctl kubernetes enroll'");
        }

        string Extra(string item) =>
            KubeApi.Text((request["spec"]?["extra"]?[$"authentication.kubernetes.io/{item}"] as JsonArray)?.FirstOrDefault());
    }

    public RosterEntry As(uint id) => new(id, Name, Claim.Address, Key);

    private static bool HasAddress(JsonObject node, string address) =>
        IPEndPoint.TryParse(address, out IPEndPoint? claimed) && claimed.Port > 0
        && (node["status"]?["addresses"] as JsonArray ?? [])
            .Any(each => IPAddress.TryParse(KubeApi.Text(each, "address"), out IPAddress? own) && own.Equals(claimed.Address));
}
