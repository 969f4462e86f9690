using Cluster.Fencing.Http;
using Cluster.Fencing.Redfish.Model;

namespace Cluster.Fencing.Redfish;

/// <summary>A device's parameters, checked.</summary>
internal sealed record RedfishOptions(
    Uri Origin,
    string CertificateName,
    ServerTrust? Trust,
    string User,
    string PasswordReference,
    AuthenticationKind Authentication,
    string System,
    SystemIdentity Expected,
    TimeSpan AnswerLimit,
    bool HasLegacyCiphers,
    TargetMap Targets)
{
    private const string Verified = "verify";
    private const string Plain = "plain";

    private static readonly string[] s_authentication = ["auto", "session", "basic"];
    private static readonly string[] s_ciphers = ["default", "legacy"];
    private static readonly string[] s_tls = [Verified, Plain];

    public static readonly IReadOnlyList<FenceParameter> Parameters =
    [
        new("address", Required: true, Secret: false, null, "Host name or IP address of the BMC, without scheme and port."),
        new("port", Required: false, Secret: false, "443", "TCP port of the BMC; 80 is the default with tls: plain.") { Type = FenceParameterType.Integer },
        new("user", Required: true, Secret: false, null, "Name of a BMC account; a role with the privilege ConfigureComponents (Operator) suffices."),
        new("password", Required: true, Secret: true, null, "Reference to the account's password."),
        new("system", Required: false, Secret: false, null,
            "Id of the system at the BMC, or the path of the resource to be switched, e.g. /redfish/v1/Systems/1. Not needed where the BMC has one system only."),
        new("uuid", Required: false, Secret: false, null, "UUID that the system must have: another machine is never switched."),
        new("serialNumber", Required: false, Secret: false, null, "Serial number that the system must have: another machine is never switched."),
        new("hostName", Required: false, Secret: false, null, "Host name that the BMC must know its system by: another machine is never switched."),
        new("authentication", Required: false, Secret: false, "auto",
            "session, basic, or auto: a session, and basic authentication where the BMC offers none or has none left.")
        {
            Type = FenceParameterType.Choice,
            Choices = s_authentication,
        },
        new("tls", Required: false, Secret: false, Verified,
            "verify, or plain: HTTP without TLS, with the password in the clear on the network.")
        {
            Type = FenceParameterType.Choice,
            Choices = s_tls,
        },
        new("ciphers", Required: false, Secret: false, "default",
            "default: the system's TLS cipher suites. legacy: also RSA key exchange and CBC, for old firmware.")
        {
            Type = FenceParameterType.Choice,
            Choices = s_ciphers,
        },
        new("caFile", Required: false, Secret: false, null, "Absolute path of a PEM file with the CAs to trust for this BMC instead of the system's."),
        new("fingerprint", Required: false, Secret: false, null,
            "SHA-256 of the BMC's certificate (64 hexadecimal digits, colons allowed); several with commas. CA, name and dates are then not checked."),
        new("certificateName", Required: false, Secret: false, null, "The name that the BMC's certificate carries, where it is not the address."),
        new("answerSeconds", Required: false, Secret: false, "10",
            "Seconds after which a request, with its TLS handshake, is given up and repeated, 1 to 120.")
        { Type = FenceParameterType.Integer, TakesUnits = true },
        ResumeGuard.Parameter,
    ];

    /// <summary>How the device is called in messages to the operator.</summary>
    public string Bmc => $"BMC {Origin.GetLeftPart(UriPartial.Authority)}";

    /// <summary>Whether requests go in the clear.</summary>
    public bool IsPlain => Trust is null;

    public static RedfishOptions From(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        ResumeGuard.Check(read);
        var plain = read.OneOf("tls", s_tls) == Plain;
        var address = Host(read);
        var port = read.Integer("port", plain ? 80 : 443, least: 1, greatest: 65535);
        var authentication = Enum.Parse<AuthenticationKind>(read.OneOf("authentication", s_authentication), ignoreCase: true);
        var user = read.Required("user");
        if (user.Contains(':', StringComparison.Ordinal) && authentication != AuthenticationKind.Session)
        {
            throw read.Wrong("user", "has a colon, which basic authentication cannot carry. Use another account, or authentication: session.");
        }

        return new RedfishOptions(
            new UriBuilder(plain ? Uri.UriSchemeHttp : Uri.UriSchemeHttps, address, port, "/").Uri,
            read.Optional("certificateName", address),
            TrustOf(read, plain),
            user,
            read.Required("password"),
            authentication,
            read.Optional("system", ""),
            new SystemIdentity(Uuid(read), read.Optional("serialNumber", ""), read.Optional("hostName", "")),
            read.Duration("answerSeconds", DurationText.Second, 10, min: 1, max: 120),
            read.OneOf("ciphers", s_ciphers) == "legacy",
            TargetsOf(device));
    }

    public static TargetMap TargetsOf(FenceDevice device) => new(device, "system", "system", "uuid", "serialNumber", "hostName");

    /// <summary>The password.</summary>
    /// <exception cref="FenceConfigurationException">There is none, or the protocol cannot carry it.</exception>
    public string Password(ISecretSource secrets)
    {
        var password = secrets.Resolve(PasswordReference);
        return password.Any(char.IsControl)
            ? throw new FenceConfigurationException(
                $"The password for {Bmc} in 'password' has a control character (a line break?). Write it on one line.")
            : password;
    }

    /// <summary>Null for none at all.</summary>
    private static ServerTrust? TrustOf(FenceParameterReader read, bool plain)
    {
        if (!plain)
        {
            var trust = ServerTrust.From(read);
            try
            {
                trust.Check();
                return trust;
            }
            catch (FenceConfigurationException error)
            {
                throw read.Wrong("caFile", $"can't be used. {error.Message}");
            }
        }

        foreach (var name in new[] { "caFile", "fingerprint", "certificateName" })
        {
            if (read.Optional(name, "").Length > 0)
            {
                throw read.Wrong(name, "is set together with tls: plain, which has no certificates. Remove one of the two.");
            }
        }

        return null;
    }

    private static string Host(FenceParameterReader read)
    {
        var address = read.Required("address");
        var bare = address.StartsWith('[') && address.EndsWith(']') ? address[1..^1] : address;
        return Uri.CheckHostName(bare) == UriHostNameType.Unknown
            ? throw read.Wrong("address", $"is '{address}'. Write a host name or an IP address alone; scheme and port are parameters of their own (tls, port).")
            : bare;
    }

    private static string Uuid(FenceParameterReader read)
    {
        var uuid = read.Optional("uuid", "");
        return uuid.Length == 0 || Guid.TryParse(uuid, out _)
            ? uuid
            : throw read.Wrong("uuid", $"is '{uuid}'. Write 32 hexadecimal digits, e.g. 4c4c4544-0042-3510-8056-b4c04f4d3332.");
    }
}
