using System.Net;
using System.Net.Sockets;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Cuts;

/// <summary>Carries out <see cref="CutProbe"/>s: it connects over every path at once, sends nothing, and closes.</summary>
internal sealed class PortProber(NameCache names, Action<CutProbe> passed, ILogger logger)
{
    private readonly OwnedTasks _running = new(logger);

    /// <summary>For the lookups, and again for the connections.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Never waits.</summary>
    public void Start(CutProbe probe) => _running.Own(Task.Run(async () =>
    {
        if (await PassesAsync(probe).ConfigureAwait(false))
        {
            passed(probe);
        }
    }));

    /// <summary>Ends within two seconds.</summary>
    public Task StopAsync() => _running.AllAsync();

    /// <summary>An endpoint that names no port passes, or its cut would never end.</summary>
    public async Task<bool> PassesAsync(CutProbe probe)
    {
        // A kernel would take the probe for its peer. Its controller's port follows the semicolon.
        string endpoint = probe.Endpoint.Split(';') is [_, string second, ..] ? second : probe.Endpoint;
        if (!PeerAddress.TryParse(endpoint, out PeerAddress target))
        {
            return true;
        }

        // As for the lock managers, the node's other addresses are paths only to a member that is at one of them.
        IPAddress[][] found = await Task.WhenAll(probe.NodeAddresses.Prepend(endpoint).Select(FindAsync)).ConfigureAwait(false);
        IPAddress[] ofNode = [.. found.Skip(1).SelectMany(addresses => addresses)];
        bool isAtNode = found[0].Any(own => ofNode.Any(each => each.GetAddressBytes().SequenceEqual(own.GetAddressBytes())));
        using CancellationTokenSource deadline = new(Timeout);
        bool[] answers = await Task.WhenAll(found[0].Union(isAtNode ? ofNode : [])
            .Select(each => AnswersAsync(new(each, target.Port), probe.MustAccept, deadline.Token))).ConfigureAwait(false);
        return answers.Contains(true);
    }

    private static async Task<bool> AnswersAsync(IPEndPoint target, bool mustAccept, CancellationToken deadline)
    {
        try
        {
            using Socket socket = new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(target, deadline).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return !mustAccept && e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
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
