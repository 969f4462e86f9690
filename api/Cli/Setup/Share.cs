using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Api.Cli.Http;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>What the share of a node that joins a running cluster holds besides files.</summary>
/// <param name="Watchdog">The device that its daemon arms; null for none.</param>
/// <param name="Disks">Its poison-pill devices.</param>
/// <param name="KernelDropIns">The drop-ins of cluster-dlmd's unit, by file name; null if the node does not run it.</param>
internal sealed record JoiningNode(
    string? Watchdog, IReadOnlyList<string> Disks, IReadOnlyDictionary<string, string>? KernelDropIns)
{
    /// <summary>Whether the daemon loads the watchdog's driver, so that the device need not exist before.</summary>
    public bool LoadsDriver { get; init; }
}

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
    public const int CurrentFormat = 2;
    public const int MaxLength = 16 * 1024 * 1024;
    public const string Configuration = "clusterd.yaml";
    public const string LockdOptions = "lockd.env";
    public const string DaemonEnvironment = "clusterd.env";
    public const string Fencing = "fencing.yaml";
    public const string Authority = "pki/ca.crt";

    /// <summary>Null for an initial member.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JoiningNode? Joining { get; init; }

    /// <summary>In format 1, which release 0.7.0 installs, unless it holds more than that can.</summary>
    public static Share Of(
        string cluster, string node, uint id, string host, IReadOnlyDictionary<string, string> files, JoiningNode? joining = null)
    {
        var share = new Share(1, cluster, node, id, host, files) { Joining = joining };
        return joining is null && share.IsComplete() ? share : share with { Format = CurrentFormat };
    }

    public static string CertificateOf(string node) => $"pki/{node}.crt";

    public static string KeyOf(string node) => $"pki/{node}.key";

    /// <summary>Whether a path is <c>secrets/NAME</c>.</summary>
    public static bool IsSecret(string path) => path.Split('/') is ["secrets", var name] && IsFileName(name);

    /// <summary>Whether a share may hold this file because a value names it. The key of a node or a CA never is one.</summary>
    public static bool IsAttachment(string path) => IsSecret(path)
        || (path.Split('/').All(name => IsFileName(name) && name[0] != '.')
            && path is not (Configuration or LockdOptions or Fencing) && !path.EndsWith(".key", StringComparison.Ordinal));

    /// <summary>The fencing file is private too: a parameter that is not known as a secret may still hold one.</summary>
    public static UnixFileMode ModeOf(string path) =>
        path is Configuration or LockdOptions || (path.Split('/') is ["pki", var name] && Path.GetExtension(name) == ".crt")
            ? PrivateFiles.Readable
            : PrivateFiles.OwnerOnly;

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
            ExitCode.Usage, $"{source} is not a node's share, or is damaged. Use one from 'clusterctl init' or 'share'.");
    }

    public string ToJson() => JsonSerializer.Serialize(this, ShareJson.Default.Share) + "\n";

    private static bool IsFileName(string name) => name is { Length: > 0 and <= 128 } and not ("." or "..")
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');

    private bool IsComplete()
    {
        string[] required = [Configuration, Authority, CertificateOf(Node), KeyOf(Node)];
        return Format >= 1 && PeerName.IsName(Cluster) && PeerName.IsName(Node)
            && required.All(Files.ContainsKey)
            && Files.Values.All(text => text is not null)
            && Joining?.KernelDropIns?.All(file => IsFileName(file.Key) && file.Value is not null) != false
            && Files.Keys.Except(required)
                .All(path => path is LockdOptions or Fencing || (Format == 1 ? IsSecret(path) : IsAttachment(path)));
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
