using Cluster.Fencing.Ipmi.Rmcp;
using Cluster.Fencing.Ipmi.Session;

namespace Cluster.Fencing.Ipmi.Commands;

/// <summary>Get System GUID (IPMI 2.0, section 22.14), for BMCs that leave it out of the session set-up.</summary>
internal static class SystemGuid
{
    private const int Length = 16;

    public static readonly IpmiRequest Request = new("Get System GUID", NetFunction.Application, 0x37, []);

    /// <summary>The sixteen bytes; empty when the BMC does not know the command.</summary>
    public static async Task<byte[]> RunAsync(IpmiSession session, CancellationToken cancellation)
    {
        var response = await session.SendAsync(Request, cancellation).ConfigureAwait(false);
        return response.CompletionCode == CompletionCode.Ok && response.Data.Length >= Length ? response.Data[..Length] : [];
    }
}
