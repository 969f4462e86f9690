using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Commands;

/// <summary>Get Channel Cipher Suites (IPMI 2.0, section 22.15): records of the BMC's suites, in pages of 16 bytes.</summary>
internal static class ChannelCipherSuites
{
    public const int PageLength = 16;
    public const int MaxPages = 32;

    private const byte ThisChannel = 0x0E;
    private const byte BySuite = 0x80;
    private const byte StandardRecord = 0xC0;
    private const byte VendorRecord = 0xC1;
    private const int VendorIdLength = 4;

    public static IpmiRequest Request(int page) => new(
        "Get Channel Cipher Suites",
        NetFunction.Application,
        0x54,
        [ThisChannel, (byte)PayloadType.Ipmi, (byte)(BySuite | page)]);

    /// <summary>The bytes of records in an answer; none in a refusal.</summary>
    public static byte[] Page(IpmiResponse response) =>
        response is { CompletionCode: CompletionCode.Ok, Data.Length: > 1 } ? response.Data[1..] : [];

    /// <summary>The numbers of the standard suites. The algorithms are skipped: Sun's ILOM tags them wrongly.</summary>
    public static IReadOnlyList<int> Ids(IReadOnlyList<byte> records)
    {
        var ids = new SortedSet<int>();
        for (var at = 0; at + 1 < records.Count; at++)
        {
            if (records[at] == StandardRecord)
            {
                ids.Add(records[++at]);
            }
            else if (records[at] == VendorRecord)
            {
                at += VendorIdLength;
            }
        }

        return [.. ids];
    }
}
