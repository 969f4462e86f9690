using System.Text.Json.Serialization;

namespace Cluster.Api.Cli.Setup;

/// <summary>What <c>clusterctl share</c> has a member do, in this order.</summary>
internal enum ShareStep
{
    /// <summary>Validates the request, and changes nothing.</summary>
    Check,

    /// <summary>Stores the password of the node's BMC.</summary>
    StorePassword,

    /// <summary>Adds the node and its fence devices to the cluster.</summary>
    Admit,
}

/// <summary>The options of <c>clusterctl share</c>, as a member gets them. No private key is among them.</summary>
internal sealed record ShareRequest
{
    public ShareStep Step { get; init; }

    public required string Who { get; init; }

    public required string Name { get; init; }

    /// <summary>As typed; empty to keep those of the node that is replaced.</summary>
    public required string[] Addresses { get; init; }

    /// <summary>The fingerprint of the CA that signs.</summary>
    public required string Authority { get; init; }

    public required string[] Identities { get; init; }

    /// <summary>The parameters of its IPMI device that were given; empty for none.</summary>
    public required IReadOnlyDictionary<string, string> Ipmi { get; init; }

    public string? Password { get; init; }

    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    public bool IsArbiter { get; init; }

    public bool Replaces { get; init; }

    /// <summary>A device, <c>none</c>, or null for the member's.</summary>
    public string? Watchdog { get; init; }

    /// <summary>The id in the share that an earlier run wrote; 0 without one.</summary>
    public uint SharedId { get; init; }

    /// <summary>The id whose removal the operator has confirmed; 0 for none.</summary>
    public uint ConfirmedId { get; init; }

    public string? Certificate { get; init; }

    public long SignedAt { get; init; }

    public string? Signature { get; init; }
}

/// <summary>A member's answer to a <see cref="ShareRequest"/>.</summary>
/// <param name="Member">Its name.</param>
/// <param name="Now">Its time in Unix seconds, so that the operator's clock does not matter.</param>
/// <param name="Addresses">The node's addresses, with ports.</param>
/// <param name="IsArbiter">Whether the node is an arbiter.</param>
/// <param name="Running">The members that are up.</param>
/// <param name="Notes">What the operator has to do by hand.</param>
internal sealed record ShareAnswer(string Member, long Now, string[] Addresses, bool IsArbiter, string[] Running, string[] Notes)
{
    /// <summary>The node's id; 0 while it is not admitted.</summary>
    public uint Id { get; init; }

    /// <summary>The id that the admission removes; 0 for none.</summary>
    public uint ReplacedId { get; init; }

    /// <summary>Whether the node has joined with the share of an earlier run.</summary>
    public bool HasJoined { get; init; }

    /// <summary>After the admission: the share without the node's certificate and key.</summary>
    public Share? Share { get; init; }

    /// <summary>After the admission: the devices that fence the node.</summary>
    public string[]? Devices { get; init; }
}

// An option that the member's clusterctl does not know must not be dropped silently.
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(ShareRequest))]
[JsonSerializable(typeof(ShareAnswer))]
internal sealed partial class ShareStepJson : JsonSerializerContext;
