using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>
/// Requests admission as a node, with a join token or a certificate signed by the cluster's CA. An identical request gets the
/// same response, and uses the token only once.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record JoinRequest
{
    /// <summary>The join token, as it was shown when it was issued.</summary>
    public string? Token { get; init; }

    /// <summary>Instead of a token: the node's certificate, in PEM.</summary>
    public string? Certificate { get; init; }

    /// <summary>With <c>certificate</c>: when it was signed, in Unix seconds.</summary>
    public long? SignedAt { get; init; }

    /// <summary>
    /// With <c>certificate</c>: a signature by its key (ECDSA with SHA-256), in base64. It covers five lines, joined by line feeds:
    /// <c>cluster join</c>, the name, the addresses joined by commas, <c>arbiter</c> or an empty line, and <c>signedAt</c>.
    /// </summary>
    public string? Signature { get; init; }

    /// <summary>The node's name. Required; 1 to 63 of a-z A-Z 0-9 . _ -, beginning with a letter or digit.</summary>
    public string? Name { get; init; }

    /// <summary>Where the other nodes reach it, <c>host:port</c>, the preferred one first. Required, at most 8.</summary>
    public IReadOnlyList<string>? Addresses { get; init; }

    /// <summary>Whether it votes but runs no lock manager. Default: false.</summary>
    public bool? Arbiter { get; init; }

    /// <summary>Its labels, by key.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>A certificate signing request (PKCS #10) in PEM, to be signed if the answering node holds the CA's key.</summary>
    public string? CertificateRequest { get; init; }

    /// <summary>What is signed when a certificate is shown: everything that decides what is admitted, a line each.</summary>
    public string SignedText() => string.Join(
        '\n',
        "cluster join",
        Name,
        string.Join(',', Addresses ?? []),
        Arbiter == true ? "arbiter" : "",
        SignedAt?.ToString(System.Globalization.CultureInfo.InvariantCulture));
}
