using System.Net;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Runtime;

namespace Cluster.Api.Cli.Setup;

/// <summary>Turns the addresses in a member's files into those of a new node. Pure.</summary>
internal sealed class NodeMove(NodeDocument member, NodeDocument node)
{
    private readonly string[] _from = [.. member.Addresses.Select(address => Parse(address).Host)];
    private readonly string[] _to = [.. node.Addresses.Select(address => Parse(address).Host)];

    /// <exception cref="CliException">It is not HOST:PORT.</exception>
    public static PeerAddress Parse(string text) => PeerAddress.TryParse(text, out PeerAddress address)
        ? address
        : throw new CliException(ExitCode.Refused, $"'{text}' in the member's configuration is not HOST:PORT. Correct it.");

    /// <summary>The node's address on the same network, or else its first.</summary>
    public PeerAddress Reached(PeerAddress address)
    {
        // Ids are never reused, so nodes on one machine get ports of their own.
        long shift = _from[0] == _to[0] || (IsLoopback(_from[0]) && IsLoopback(_to[0])) ? (long)node.Id - member.Id : 0;
        return new PeerAddress(
            _to.ElementAtOrDefault(Array.IndexOf(_from, address.Host)) ?? _to[0],
            address.Port == 0 ? 0 : (int)(address.Port + shift));
    }

    /// <summary>Like <see cref="Reached"/>, but loopback and wildcards stay.</summary>
    public PeerAddress Listen(PeerAddress address) =>
        address.Host is "0.0.0.0" or "::" || (IsLoopback(address.Host) && !_from.Contains(address.Host))
            ? address with { Port = Reached(address).Port }
            : NodeFiles.Listen(Reached(address));

    /// <summary>Whether the member uses an address for which the node has no counterpart.</summary>
    public bool IsForeign(PeerAddress address) =>
        !(address.Host is "0.0.0.0" or "::" || IsLoopback(address.Host) || _from.Take(_to.Length).Contains(address.Host));

    public static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out IPAddress? ip) && IPAddress.IsLoopback(ip));
}
