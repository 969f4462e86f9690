using System.Net;
using System.Net.Sockets;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Cuts;

/// <summary>Carries out <see cref="CutProbe"/>s: it connects over every path at once, sends a full packet, and closes.</summary>
internal sealed class PortProber(NameCache names, Action<CutProbe> passed, ILogger logger)
{
    private readonly OwnedTasks _running = new(logger);

    private enum PathResult
    {
        Passed,
        NotConnected,
        PacketLost,
    }

    /// <summary>For the lookups, again for the connections, and again for the packets.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A kernel would take a probe for its peer. Its controller's port follows the semicolon.</summary>
    public static string TargetOf(string endpoint) => endpoint.Split(';') is [_, string second, ..] ? second : endpoint;

    /// <summary>Never waits.</summary>
    public void Start(CutProbe probe) => _running.Own(Task.Run(async () =>
    {
        if (await PassesAsync(probe).ConfigureAwait(false))
        {
            passed(probe);
        }
    }));

    /// <summary>Ends within three seconds.</summary>
    public Task StopAsync() => _running.AllAsync();

    public async Task<bool> PassesAsync(CutProbe probe)
    {
        await foreach (Task<PathResult> path in Task.WhenEach(await TryAsync(probe).ConfigureAwait(false)).ConfigureAwait(false))
        {
            if (await path.ConfigureAwait(false) == PathResult.Passed)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a path takes a connection, but no packet of full size.</summary>
    public async Task<bool> LosesLargePacketsAsync(CutProbe probe) => Array.Exists(
        await Task.WhenAll(await TryAsync(probe).ConfigureAwait(false)).ConfigureAwait(false),
        result => result == PathResult.PacketLost);

    /// <summary>An endpoint that names no port passes, or its cut would never end.</summary>
    private async Task<Task<PathResult>[]> TryAsync(CutProbe probe)
    {
        string endpoint = TargetOf(probe.Endpoint);
        if (!PeerAddress.TryParse(endpoint, out PeerAddress target))
        {
            return [Task.FromResult(PathResult.Passed)];
        }

        // As for the lock managers, the node's other addresses are paths only to a member that is at one of them.
        IPAddress[][] found = await Task.WhenAll(probe.NodeAddresses.Prepend(endpoint).Select(FindAsync)).ConfigureAwait(false);
        IPAddress[] ofNode = [.. found.Skip(1).SelectMany(addresses => addresses)];
        bool isAtNode = found[0].Any(own => ofNode.Any(each => each.GetAddressBytes().SequenceEqual(own.GetAddressBytes())));
        return [.. found[0].Union(isAtNode ? ofNode : []).Select(each => TryPathAsync(new(each, target.Port), probe))];
    }

    private async Task<PathResult> TryPathAsync(IPEndPoint target, CutProbe probe)
    {
        using CancellationTokenSource deadline = new(Timeout);
        try
        {
            using Socket socket = new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(target, deadline.Token).ConfigureAwait(false);
            return await Transport.LinkProbe.CarriesFullSizeAsync(socket, probe.Node.Value, Timeout).ConfigureAwait(false)
                ? PathResult.Passed
                : PathResult.PacketLost;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return !probe.MustAccept && e is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
                ? PathResult.Passed
                : PathResult.NotConnected;
        }
    }

    private async Task<IPAddress[]> FindAsync(string endpoint)
    {
        using CancellationTokenSource deadline = new(Timeout);
        try
        {
            return PeerAddress.TryParse(endpoint, out PeerAddress address)
                ? await names.ResolveAsync(address.Host, deadline.Token).ConfigureAwait(false)
                : [];
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return [];
        }
    }
}
