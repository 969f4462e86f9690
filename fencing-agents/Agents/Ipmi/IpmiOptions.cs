using System.Net;
using System.Text;
using Cluster.Fencing.Ipmi.Session;

namespace Cluster.Fencing.Ipmi;

/// <summary>A device's parameters, checked.</summary>
internal sealed record IpmiOptions(
    string Address,
    int Port,
    byte[] User,
    string PasswordReference,
    IReadOnlyList<CipherSuite> Suites,
    byte Privilege,
    TimeSpan Retransmit,
    IReadOnlyList<string> Identity)
{
    public const byte Operator = 3;
    public const byte Administrator = 4;

    public const int LongestUser = 16;

    /// <summary>The reference to the BMC key (K_g); empty when there is none.</summary>
    public string BmcKeyReference { get; init; } = "";

    /// <summary>The node that the device names; the topology may ask it for others. Null if it names none.</summary>
    public string? Target { get; init; }

    /// <summary>Why the device cannot work although it loads; null when it can. See <see cref="TroubleOf"/>.</summary>
    public string? Trouble { get; init; }

    /// <summary>Finds the addresses of a host name.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = AgentNames.ResolveAsync;

    /// <summary>How long a message of the session set-up waits at first: one second by default.</summary>
    public TimeSpan SetupTimeout => Retransmit * 4;

    /// <summary>How the device is called in messages to the operator.</summary>
    public string Bmc =>
        Trouble is not null ? "the BMC"
        : Address.Contains(':', StringComparison.Ordinal) && !Address.StartsWith('[') ? $"BMC [{Address}]:{Port}"
        : $"BMC {Address}:{Port}";

    private static readonly string[] SuiteWords = ["auto", "17", "3"];
    private static readonly string[] PrivilegeWords = ["operator", "administrator"];

    public static readonly IReadOnlyList<FenceParameter> Parameters =
    [
        new("address", Required: true, Secret: false, null, "Host name or IP address of the BMC, without scheme or port."),
        new("port", Required: false, Secret: false, "623", "UDP port of the BMC.") { Type = FenceParameterType.Integer },
        new("user", Required: true, Secret: false, null, "Name of a BMC user, at most 16 bytes."),
        new("password", Required: true, Secret: true, null, "Reference to the user's password, at most 20 bytes."),
        new("bmcKey", Required: false, Secret: true, null,
            "Reference to the BMC key (K_g), if the BMC has one: text of at most 20 bytes, or 0x and hexadecimal digits."),
        new("cipherSuite", Required: false, Secret: false, "auto",
            "Cipher suite: 17, 3, or auto, which asks for 17 and then for 3. Weaker suites are never used.")
        { Type = FenceParameterType.Choice, Choices = SuiteWords },
        new("privilege", Required: false, Secret: false, "operator",
            "Privilege level of the session: operator, which suffices to switch power, or administrator.")
        { Type = FenceParameterType.Choice, Choices = PrivilegeWords },
        new("retransmitMs", Required: false, Secret: false, "250",
            "Milliseconds without an answer after which a command is sent again; doubles with each repeat, up to 2000. "
            + "The session set-up waits four times as long.")
        { Type = FenceParameterType.Integer, TakesUnits = true },
        new("identity", Required: false, Secret: false, null,
            "GUID or serial number of the machine, as its BMC reports it. A BMC that reports another one is neither read nor switched."),
        ResumeGuard.Parameter,
    ];

    public static IpmiOptions From(FenceDevice device)
    {
        if (device.Targets.Count > 1)
        {
            throw new FenceConfigurationException(
                $"Fence device '{device.Name}': its targets are {string.Join(", ", device.Targets)}, but a BMC controls one machine. Configure a device for each.");
        }

        var read = new FenceParameterReader(device);
        ResumeGuard.Check(read);
        var user = Encoding.UTF8.GetBytes(read.Required("user"));
        if (user.Length > LongestUser)
        {
            throw read.Wrong("user", $"has {user.Length} bytes. IPMI user names have at most {LongestUser}.");
        }

        return new IpmiOptions(
            read.Required("address").Trim(),
            read.Integer("port", 623, least: 1, greatest: 65535),
            user,
            read.Required("password"),
            read.OneOf("cipherSuite", SuiteWords) switch
            {
                "17" => [CipherSuite.Suite17],
                "3" => [CipherSuite.Suite3],
                _ => [CipherSuite.Suite17, CipherSuite.Suite3],
            },
            read.OneOf("privilege", PrivilegeWords) == "operator" ? Operator : Administrator,
            read.Duration("retransmitMs", DurationText.Millisecond, 250, min: 10, max: 5000),
            read.Optional("identity", "") is { Length: > 0 } identity ? [identity] : [])
        {
            BmcKeyReference = read.Optional("bmcKey", ""),
            Target = device.Targets is [var only] ? only : null,
            Trouble = TroubleOf(device),
        };
    }

    /// <summary>
    /// What makes a device useless without keeping it from loading: a new one is refused with this message, and a stored one
    /// fails its probes and actions with it. Null when there is nothing.
    /// </summary>
    public static string? TroubleOf(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        if (read.Optional("address", "").Trim() is { Length: > 0 } address
            && BmcAddress.Complaint(address, read.Optional("port", "623")) is { } complaint)
        {
            return read.Wrong("address", complaint).Message;
        }

        return read.Optional("identity", "") is { Length: > 0 } identity && MachineIdentity.Meaningful(identity).Length == 0
            && !Placeholders.MayBeStored(identity)
            ? read.Wrong(
                "identity",
                $"is '{identity}', a placeholder or too short to identify a machine. Write the GUID or the board's serial number, "
                + "or remove it.").Message
            : null;
    }
}
