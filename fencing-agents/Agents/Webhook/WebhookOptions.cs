using System.Net;
using System.Text;
using Cluster.Fencing.Http;

namespace Cluster.Fencing.Webhook;

/// <summary>A device's parameters, checked.</summary>
internal sealed record WebhookOptions(
    string Device, Uri Url, Uri StatusUrl, string SecretReference, ServerTrust Trust, bool IsFabric, TimeSpan Poll, TargetMap Targets)
{
    private const int ShortestSecret = 16;

    private static readonly string[] Effects = ["power", "fabric"];

    public static readonly IReadOnlyList<FenceParameter> Parameters =
    [
        new("url", Required: true, Secret: false, null, "URL for on and off requests: https, or http on a loopback address."),
        new("statusUrl", Required: false, Secret: false, "url", "URL for power status requests."),
        new("secret", Required: true, Secret: true, null, "Reference to the secret that signs requests, at least 16 bytes."),
        new("fingerprint", Required: false, Secret: false, null, "SHA-256 fingerprint of the server's certificate. Without it, and without caFile, the system's CAs are trusted."),
        new("caFile", Required: false, Secret: false, null, "PEM file with the CA certificates for the server."),
        new("effect", Required: false, Secret: false, "power",
            "What 'off' means there: power, the target's power is off; fabric, it is cut off from shared storage or the network.")
        { Type = FenceParameterType.Choice, Choices = Effects },
        new("pollMs", Required: false, Secret: false, "500", "Interval in milliseconds at which the power state is polled after an order.")
        { Type = FenceParameterType.Integer, TakesUnits = true },
        new("requestTimeoutMs", Required: false, Secret: false, "a third of the deadline, from 1000 to 5000",
            "Milliseconds after which an unanswered request is sent again with the same id. An 'on' is not.")
        { Type = FenceParameterType.Integer, TakesUnits = true },
        ResumeGuard.Parameter,
    ];

    /// <summary>When an unanswered request is sent again; null if that follows from the deadline.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    public static WebhookOptions From(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        ResumeGuard.Check(read);
        var url = Address(read, "url", read.Required("url"));
        return new WebhookOptions(
            device.Name,
            url,
            read.Optional("statusUrl", "") is { Length: > 0 } status ? Address(read, "statusUrl", status) : url,
            read.Required("secret"),
            ServerTrust.From(read),
            read.OneOf("effect", Effects) == "fabric",
            read.Duration("pollMs", DurationText.Millisecond, 500, min: 50, max: 60_000),
            TargetsOf(device))
        {
            RequestTimeout = read.Duration("requestTimeoutMs", DurationText.Millisecond, 0, min: 100, max: 3_600_000)
                is { Ticks: > 0 } timeout ? timeout : null,
        };
    }

    public static TargetMap TargetsOf(FenceDevice device) => new(device, "plug");

    /// <summary>The secret's bytes.</summary>
    /// <exception cref="FenceConfigurationException">There is none, or it is short enough to be guessed.</exception>
    public byte[] Secret(ISecretSource secrets)
    {
        var secret = Encoding.UTF8.GetBytes(secrets.Resolve(SecretReference));
        return secret.Length >= ShortestSecret ? secret : throw new FenceConfigurationException(
            $"Fence device '{Device}': the secret in 'secret' is shorter than {ShortestSecret} bytes. Choose a longer one.");
    }

    // Answers are believed because of the connection they come by: across a network only TLS will do.
    private static Uri Address(FenceParameterReader read, string name, string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.UserInfo.Length > 0 || address.Fragment.Length > 0)
        {
            throw read.Wrong(name, "is not a valid URL for a web service. Write https://HOST:PORT/PATH, without user, password or fragment.");
        }

        var local = IPAddress.TryParse(address.Host.Trim('[', ']'), out var host) && IPAddress.IsLoopback(host);
        return address.Scheme == Uri.UriSchemeHttps || (address.Scheme == Uri.UriSchemeHttp && local) ? address : throw read.Wrong(
            name, $"is '{text}', so an attacker on the network could report a target as off. Write https, or http with a loopback address such as 127.0.0.1.");
    }
}
