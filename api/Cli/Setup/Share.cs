using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Api.Cli.Http;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>Everything that one node needs in its configuration folder, as one JSON file. It holds a key and passwords.</summary>
/// <param name="Format">The version of this layout.</param>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Id">The node's id.</param>
/// <param name="Host">The host of its first address, which the daemon must be able to listen on.</param>
/// <param name="Files">The text of each file, by its path in the configuration folder.</param>
internal sealed record Share(
    int Format, string Cluster, string Node, uint Id, string Host, IReadOnlyDictionary<string, string> Files)
{
    public const int CurrentFormat = 1;
    public const int MaxLength = 16 * 1024 * 1024;
    public const string Configuration = "clusterd.yaml";
    public const string LockdOptions = "lockd.env";
    public const string Fencing = "fencing.yaml";
    public const string Authority = "pki/ca.crt";

    public static string CertificateOf(string node) => $"pki/{node}.crt";

    public static string KeyOf(string node) => $"pki/{node}.key";

    /// <summary>Whether a path is <c>secrets/NAME</c>.</summary>
    public static bool IsSecret(string path) =>
        path.Split('/') is ["secrets", { Length: > 0 and <= 128 } name and not ("." or "..")]
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');

    /// <summary>The fencing file is private too: a parameter that is not known as a secret may still hold one.</summary>
    public static UnixFileMode ModeOf(string path) =>
        IsSecret(path) || path == Fencing || path.EndsWith(".key", StringComparison.Ordinal)
            ? PrivateFiles.OwnerOnly
            : PrivateFiles.OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <exception cref="CliException">The text is not a complete share, or has a file that no share has.</exception>
    public static Share Parse(string text, string source)
    {
        Share? share;
        try
        {
            share = JsonSerializer.Deserialize(text, ShareJson.Default.Share);
        }
        catch (JsonException)
        {
            // The parser's message may quote a secret.
            share = null;
        }

        if (share is { Format: > CurrentFormat })
        {
            throw new CliException(
                ExitCode.Usage, $"{source} was made by a newer clusterctl. Upgrade the package on this machine.");
        }

        return share is not null && share.IsComplete() ? share : throw new CliException(
            ExitCode.Usage, $"{source} is not a node's share, or is damaged. Use a NODE.share that 'clusterctl init' wrote.");
    }

    public string ToJson() => JsonSerializer.Serialize(this, ShareJson.Default.Share) + "\n";

    private bool IsComplete()
    {
        string[] required = [Configuration, Authority, CertificateOf(Node), KeyOf(Node)];
        return Format == CurrentFormat && PeerName.IsName(Cluster) && PeerName.IsName(Node)
            && required.All(Files.ContainsKey)
            && Files.Values.All(text => text is not null)
            && Files.Keys.Except(required).All(path => path is LockdOptions or Fencing || IsSecret(path));
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Share))]
internal sealed partial class ShareJson : JsonSerializerContext;
