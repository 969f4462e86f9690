using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Cluster.Client.Processes;
using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Under which user and groups a client connected, or with which name in its certificate.</summary>
internal sealed record ClientAccount(uint User, uint[] Groups, string? RemoteName = null)
{
    private const uint NoUser = uint.MaxValue;
    private const int SolSocket = 1;
    private const int SoPeerGroups = 59;
    private const int UsualGroups = 64;
    private const int MaxGroups = 65536;

    public string Describe() => RemoteName is null ? UserShare.Describe(User) : $"client {RemoteName}";

    public static ClientAccount Remote(string name) => new(NoUser, [], name);

    public static ClientAccount Of(Socket socket, PeerCredentials peer)
    {
        uint[] others = GroupsOf(socket, UsualGroups) ?? GroupsOf(socket, MaxGroups) ?? [];
        return new ClientAccount(peer.User, [peer.Group, .. others]);
    }

    /// <summary>For a process without a connection. It only decides whose share is charged.</summary>
    public static ClientAccount Of(ProcessIdentity process)
    {
        string? effective = (BestEffort.ReadText($"/proc/{process.Id}/status") ?? "").Split('\n')
            .FirstOrDefault(line => line.StartsWith("Uid:", StringComparison.Ordinal))?.Split('\t').ElementAtOrDefault(2);
        return new ClientAccount(uint.TryParse(effective, CultureInfo.InvariantCulture, out uint user) ? user : NoUser, []);
    }

    private static uint[]? GroupsOf(Socket socket, int most)
    {
        uint[] groups = new uint[most];
        try
        {
            int bytes = socket.GetRawSocketOption(SolSocket, SoPeerGroups, MemoryMarshal.AsBytes(groups.AsSpan()));
            return groups[..(bytes / sizeof(uint))];
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
