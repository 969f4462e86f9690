using System.Net;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// Where a kernel is reached: at one address by TCP, or at several by SCTP. Records and comms entries hold its text, which is
/// <c>10.0.0.1</c> or <c>sctp:10.0.0.1,10.1.0.1</c>.
/// </summary>
internal sealed class KernelAddress(IReadOnlyList<IPAddress> all, bool isSctp)
{
    /// <summary>What every kernel takes for one node (DLM_MAX_ADDR_COUNT).</summary>
    public const int MaxCount = 3;

    private const string SctpPrefix = "sctp:";

    /// <summary>The preferred one first; empty if the text had none.</summary>
    public IReadOnlyList<IPAddress> All => all;

    public bool IsSctp => isSctp;

    public string Protocol => isSctp ? "SCTP" : "TCP";

    /// <summary>The first part of a member's endpoint.</summary>
    public string Endpoint => isSctp ? ToString() : new IPEndPoint(all[0], Peer.Port).ToString();

    /// <summary>Why a kernel can't listen there, or null.</summary>
    public string? Problem =>
        !isSctp ? (all.Count > 1 ? "TCP takes one --address; add --protocol sctp on all nodes" : null)
        : all.Count is 0 or > MaxCount || all.Distinct().Count() < all.Count
            || all.Any(each => each.AddressFamily != all[0].AddressFamily || each.IsIPv6LinkLocal)
        ? $"SCTP needs 1 to {MaxCount} different addresses of one family, none link-local, not '{string.Join(", ", all)}'; "
            + "name them with --address"
        : null;

    /// <summary>Reads its text, or its <see cref="Endpoint"/>.</summary>
    public static KernelAddress Parse(string text)
    {
        bool isSctp = text.StartsWith(SctpPrefix, StringComparison.Ordinal);
        string[] parts = isSctp ? text[SctpPrefix.Length..].Split(',') : [text];
        return new([.. parts.Select(AddressOf).OfType<IPAddress>().Distinct().Take(MaxCount)], isSctp);

        static IPAddress? AddressOf(string part) => IPEndPoint.TryParse(part, out IPEndPoint? parsed) ? parsed.Address : null;
    }

    /// <summary>A scope numbers an interface of the member's own node. The kernel calls from that of its own address.</summary>
    public KernelAddress WithoutScopes() => new([.. all.Select(each => new IPAddress(each.GetAddressBytes()))], isSctp);

    public override string ToString() => $"{(isSctp ? SctpPrefix : "")}{string.Join(",", all)}";
}
