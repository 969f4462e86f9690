using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Joining;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Admission of nodes by token or certificate.</summary>
internal static class JoinEndpoints
{
    private const string Example = """{"token":"t1a2b3c4.SECRET","name":"n4","addresses":["10.0.0.4:7101"]}""";

    /// <summary>How old a shown certificate's signature may be, and how much clocks may differ.</summary>
    private static readonly TimeSpan s_signatureAge = TimeSpan.FromMinutes(5);

    public static void MapJoining(this IEndpointRouteBuilder routes) => routes.MapPost("/v1/join", JoinAsync)
        .WithName("join").WithTags("joining")
        .IsOpen()
        .WithSummary("Admit a node by token or certificate, and return what its daemon needs")
        .WithDescription("Returns the cluster's id, the node's id, the initial members, the current nodes, and what fencing "
            + "needs on the machine. With TLS links it also returns the CA's certificates, and a node certificate if one is "
            + "requested and this node holds the CA's key. 'clusterctl join' calls this and writes the configuration.")
        .Accepts<JoinRequest>("application/json")
        .Submits(ProblemKinds.NotAdmitted, ProblemKinds.TooManyTries, ProblemKinds.Conflict, ProblemKinds.UnknownNode, ProblemKinds.EngineLimit);

    private static async Task<Ok<JoinDocument>> JoinAsync(
        HttpRequest request, ICluster cluster, ClusterWriter writer, JoinMaterial material, FenceEngine engine, CancellationToken cancellation)
    {
        JoinRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.JoinRequest, Example).ConfigureAwait(false);
        string name = NodeChangeEndpoints.NodeName(body.Name);
        var add = new NodeAdd { Name = name, Votes = 1, IsArbiter = body.Arbiter ?? false };
        add.Addresses.AddRange(NodeChangeEndpoints.Addresses(body.Addresses));
        add.Labels.AddRange(NodeChangeEndpoints.Labels(body.Labels));
        if (body.Token is not null)
        {
            KnownToken token = await TokenAsync(body.Token, cluster, cancellation).ConfigureAwait(false);
            if (body.CertificateRequest is not null && material.CanSign && token.State(DateTimeOffset.UtcNow) == TokenState.UsedUp)
            {
                // Whoever finds it in an old command line could otherwise have himself taken for the node that it admitted.
                throw Problems.NotAdmitted($"The join token {token.Id} is used up, so no certificate can be signed with it. If the first response was lost, ask an operator for a new token.");
            }

            (add.Token, add.Who) = (token.Id, $"join token {token.Id}");
        }
        else
        {
            CheckCertificate(body, name, cluster.Name, material);
            add.Who = $"certificate of {name}";
        }

        string? authority = Usable(material.AuthorityPem);

        // Signed first and handed out last: a request that can't be signed must neither list the node nor use the token up.
        string? certificate = body.CertificateRequest is { } wanted && material.CanSign ? Usable(() => material.Sign(wanted, name, Hosts(add.Addresses))) : null;
        if ((body.Token is null ? body.Certificate : certificate) is { } pem && CertificateIdentity.OfPem(pem) is { } identity)
        {
            // The state decides whether it is revoked, because this node may be behind.
            (add.CertificateKey, add.CertificateIssuedUnixS) = (identity.Key, identity.IssuedAt);
        }

        await writer.SubmitAsync($"Admitting node {name}", new Command { NodeAdd = add }, cancellation).ConfigureAwait(false);
        ClusterDocument after = await writer.After.ReadAsync(cancellation).ConfigureAwait(false);
        IReadOnlyList<NodeDocument> nodes = after.Nodes;
        return TypedResults.Ok(new JoinDocument
        {
            Cluster = cluster.Name,
            Node = nodes.FirstOrDefault(node => node.Name == name) ?? throw Problems.UnknownNode(name, nodes),
            Founders = await cluster.ReadFoundersAsync(cancellation).ConfigureAwait(false),
            Peers = [.. nodes.Select(node => new JoinPeer(node.Id, node.Name, node.Addresses))],
            Links = authority is null ? PeerLinks.Plain : PeerLinks.Tls,
            Engine = after.Engine,
            Authority = authority,
            Certificate = writer.IsDry ? null : certificate,
            Fencing = material.Fencing.Tell(await writer.After.ReadFencingAsync(cancellation).ConfigureAwait(false), engine, name),
        });
    }

    /// <summary>The token. One that is not known and a wrong secret are answered alike.</summary>
    private static async Task<KnownToken> TokenAsync(string text, ICluster cluster, CancellationToken cancellation)
    {
        SecretToken token = SecretToken.TryParse(text)
            ?? throw Problems.NotAdmitted("'token' is not a join token (ID.SECRET). Send it exactly as 'clusterctl token issue' printed it.");
        if (KnownToken.Find(await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false), token) is not { } known)
        {
            throw Problems.NotAdmitted("The token is unknown to this cluster, or its secret is wrong. Ask an operator for a new one: clusterctl token issue.");
        }

        if (known.Role is not null)
        {
            throw Problems.NotAdmitted($"The token {known.Id} is for using the API, not for adding nodes. Ask an operator for a join token: clusterctl token issue.");
        }

        return known.State(DateTimeOffset.UtcNow) switch
        {
            TokenState.Revoked => throw Problems.NotAdmitted($"The join token {known.Id} was revoked. Ask an operator for a new one."),
            TokenState.Expired => throw Problems.NotAdmitted($"The join token {known.Id} has expired. Ask an operator for a new one."),

            // One that is used up may still repeat a request whose answer was lost: the ledger of nodes decides.
            _ => known,
        };
    }

    private static void CheckCertificate(JoinRequest body, string name, string cluster, JoinMaterial material)
    {
        if (body.Certificate is null || body.SignedAt is null || body.Signature is null)
        {
            throw Problems.InvalidBody(
                "Neither 'token' nor 'certificate' with 'signedAt' and 'signature' is given. Give a join token, or a certificate of the cluster's CA.");
        }

        string authority = Usable(material.AuthorityPem)
            ?? throw Problems.NotAdmitted("The cluster's links do not use TLS, so it has no CA to verify the certificate. Use a join token.");
        DateTimeOffset now = DateTimeOffset.UtcNow;
        long age = Math.Abs(now.ToUnixTimeSeconds() - body.SignedAt.Value);
        if (age > (long)s_signatureAge.TotalSeconds)
        {
            throw Problems.NotAdmitted(string.Create(
                CultureInfo.InvariantCulture,
                $"The request was signed {age} s away from this node's time; {s_signatureAge.TotalSeconds:0} s is the limit. Synchronize the clocks and sign it again."));
        }

        byte[] signature = new byte[body.Signature.Length];
        string? refusal = Convert.TryFromBase64String(body.Signature, signature, out int length)
            ? NodeKey.Refusal(body.Certificate, authority, new PeerName(cluster, name), body.SignedText(), signature.AsSpan(0, length), now)
            : "its signature is not base64";
        if (refusal is not null)
        {
            throw Problems.NotAdmitted($"The certificate was rejected: {refusal}. Use one that 'clusterctl pki issue {name}' created for this cluster.");
        }
    }

    private static T Usable<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (CertificateException error)
        {
            throw Problems.InvalidBody($"Certificate processing failed: {Problems.Shown(error.Message, 300)}.");
        }
    }

    /// <summary>An address without a port is the state's to refuse.</summary>
    private static string[] Hosts(IEnumerable<string> addresses) =>
        [.. addresses.Select(address => (address.LastIndexOf(':') is >= 0 and var colon ? address[..colon] : address).Trim('[', ']')).Distinct()];
}
