using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Commands;

/// <summary>Get Channel Authentication Capabilities (IPMI 2.0, section 22.13): whether the BMC speaks IPMI 2.0 on this channel.</summary>
internal static class ChannelCapabilities
{
    private const byte ThisChannelWithExtendedData = 0x8E;
    private const byte HasExtendedData = 0x80;
    private const byte SpeaksVersion2 = 0x02;
    private const byte InvalidField = 0xCC;

    public static IpmiRequest Request(byte privilege) => new(
        "Get Channel Authentication Capabilities", NetFunction.Application, 0x38, [ThisChannelWithExtendedData, privilege]);

    /// <summary>Throws when the BMC denies IPMI 2.0. Its flags for user names and K_g are ignored: many BMCs get them wrong.</summary>
    public static void Check(IpmiResponse response, IpmiOptions options)
    {
        // A BMC of IPMI 1.5 may refuse the request for extended data as an invalid field.
        if (response.CompletionCode == InvalidField
            || (response is { CompletionCode: CompletionCode.Ok, Data: [_, var types, _, var versions, ..] }
                && ((types & HasExtendedData) == 0 || (versions & SpeaksVersion2) == 0)))
        {
            throw new IpmiException(FenceFailure.Configuration, Recovery.None,
                $"{options.Bmc} offers no IPMI 2.0 sessions on this channel, only weaker ones, which are never used. Enable IPMI 2.0 (RMCP+).");
        }
    }
}
