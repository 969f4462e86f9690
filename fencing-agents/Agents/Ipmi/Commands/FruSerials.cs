using Cluster.Fencing.Ipmi.Identity;
using Cluster.Fencing.Ipmi.Rmcp;
using Cluster.Fencing.Ipmi.Session;

namespace Cluster.Fencing.Ipmi.Commands;

/// <summary>
/// The serial numbers in the BMC's own FRU inventory, number 0 (Get FRU Inventory Area Info and Read FRU Data, IPMI 2.0, sections 34.1
/// and 34.2).
/// </summary>
internal static class FruSerials
{
    // All BMCs can answer so many bytes at once.
    private const int Chunk = 16;

    private const byte InWords = 0x01;

    private static readonly IpmiRequest AreaInfo = new("Get FRU Inventory Area Info", NetFunction.Storage, 0x10, [0]);

    /// <summary>All that were found, and the board's; empty when the BMC has no inventory, or one that cannot be read.</summary>
    public static Task<(IReadOnlyList<string> All, string Board)> RunAsync(IpmiSession session, CancellationToken cancellation) =>
        RunAsync(request => session.SendAsync(request, cancellation));

    /// <summary>The same, from whatever answers the requests.</summary>
    public static async Task<(IReadOnlyList<string> All, string Board)> RunAsync(Func<IpmiRequest, Task<IpmiResponse>> send)
    {
        var info = await send(AreaInfo).ConfigureAwait(false);
        if (info.CompletionCode != CompletionCode.Ok || info.Data.Length < 3)
        {
            return ([], "");
        }

        var size = info.Data[0] | (info.Data[1] << 8);
        var unit = (info.Data[2] & InWords) != 0 ? 2 : 1;
        var serials = new List<string>();
        var board = "";
        var header = await ReadAsync(send, 0, FruInventory.HeaderLength, unit).ConfigureAwait(false);
        foreach (var offset in FruInventory.AreaOffsets(header))
        {
            var start = await ReadAsync(send, offset, 2, unit).ConfigureAwait(false);
            var length = FruInventory.AreaLength(start);
            if (length == 0 || offset + length > size)
            {
                continue;
            }

            var area = await ReadAsync(send, offset, length, unit).ConfigureAwait(false);
            if (FruInventory.Serial(header, offset, area) is { Length: > 0 } serial)
            {
                serials.Add(serial);
                board = FruInventory.IsBoard(header, offset) ? serial : board;
            }
        }

        return (serials, board);
    }

    /// <summary>So many bytes; fewer when the BMC gives no more.</summary>
    private static async Task<byte[]> ReadAsync(Func<IpmiRequest, Task<IpmiResponse>> send, int offset, int length, int unit)
    {
        var bytes = new List<byte>();
        while (bytes.Count < length)
        {
            var at = (offset + bytes.Count) / unit;
            var wanted = (Math.Min(Chunk, length - bytes.Count) + unit - 1) / unit;
            var request = new IpmiRequest("Read FRU Data", NetFunction.Storage, 0x11, [0, (byte)at, (byte)(at >> 8), (byte)wanted]);
            var response = await send(request).ConfigureAwait(false);
            if (response.CompletionCode != CompletionCode.Ok || response.Data.Length < 2)
            {
                break;
            }

            bytes.AddRange(response.Data[1..]);
        }

        return [.. bytes.Take(length)];
    }
}
