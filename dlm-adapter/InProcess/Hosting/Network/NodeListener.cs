using System.Net;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Keeps a listener's port open on the addresses of its node. While the lock manager runs, an address can be added to the node
/// or reach the machine, and a name can move.
/// </summary>
internal sealed partial class NodeListener : IAsyncDisposable
{
    private readonly Dictionary<IPAddress, IAsyncDisposable> _sockets = [];
    private readonly HashSet<IPAddress> _reported = [];
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private readonly IPEndPoint _given;
    private readonly Func<MembershipSnapshot>? _cluster;
    private readonly ILogger _logger;
    private readonly IDisposable? _names;
    private readonly Task _following = Task.CompletedTask;
    private ListenScope _scope;

    /// <summary>Listens on all addresses that can be used now.</summary>
    /// <param name="start">Starts the listener at an endpoint.</param>
    /// <param name="given">The endpoint. If the machine lacks it and the scope allows, another of the node stands in.</param>
    /// <param name="networks">Where else to listen.</param>
    /// <param name="logger">Where to log.</param>
    /// <exception cref="IOException">The endpoint can't be used.</exception>
    public NodeListener(Func<IPEndPoint, LinkListener> start, IPEndPoint given, NodeNetworks networks, ILogger logger)
    {
        (_given, _scope, _cluster, _logger) = (given, networks.Scope, networks.Cluster, logger);
        IPAddress[] own = OwnAddresses();
        bool isMissing = _scope == ListenScope.Node && own.Contains(given.Address) && !NodeAddresses.IsLocal(given.Address);
        Links = start(isMissing && Array.Find(own, NodeAddresses.IsLocal) is { } other ? new(other, given.Port) : given);
        if (_cluster is { } cluster)
        {
            // Those of the other nodes too: the name server may be on the network that fails.
            _names = NameCache.Shared.Keep(() => NodeAddresses.NamesOfPaths(cluster()));
            _following = FollowAsync();
        }
    }

    public LinkListener Links { get; }

    public IPEndPoint EndPoint => (IPEndPoint)Links.EndPoint;

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        _names?.Dispose();
        await _following.ConfigureAwait(false);
        await CloseAllButAsync([]).ConfigureAwait(false);
        await Links.DisposeAsync().ConfigureAwait(false);
    }

    private async Task FollowAsync()
    {
        do
        {
            IPAddress[] wanted = Array.FindAll(OwnAddresses(), address => !Covers(address));
            await CloseAllButAsync(wanted).ConfigureAwait(false);
            Array.ForEach(wanted, Open);
        }
        while (await _timer.WaitForNextTickAsync().ConfigureAwait(false));
    }

    // The node's addresses are unknown until it has joined, so the scope may be decided late.
    private IPAddress[] OwnAddresses()
    {
        MembershipSnapshot view = _cluster?.Invoke() ?? MembershipSnapshot.None;
        EndPoint[] own = [.. NodeAddresses.Of(view, view.Self)];
        if (_scope == ListenScope.NodeIfFirst && own is [var first, ..]
            && NodeAddresses.Known(first, NameCache.Shared) is not [])
        {
            bool isFirst = NodeAddresses.IsSameHost(first, _given, NameCache.Shared);
            if (!isFirst && !NodeAddresses.IsCurrent(view))
            {
                return []; // These may be former addresses.
            }

            _scope = isFirst ? ListenScope.Node : ListenScope.Given;
        }

        bool hasPaths = own.Length > 1 || _sockets.Count > 0;
        return hasPaths ? [.. own.SelectMany(each => NodeAddresses.Known(each, NameCache.Shared))] : [];
    }

    private bool Covers(IPAddress address) => EndPoint.Address.Equals(address) || EndPoint.Address.Equals(IPAddress.IPv6Any)
        || (EndPoint.Address.Equals(IPAddress.Any) && address.AddressFamily == AddressFamily.InterNetwork);

    private void Open(IPAddress address)
    {
        try
        {
            if (_scope != ListenScope.Node)
            {
                Report("it is set to listen elsewhere (lockd: add --networks all; in-process: leave ListenAddress unset; "
                    + "cluster-dlmd: omit --address)");
            }
            else if (!_sockets.ContainsKey(address))
            {
                _sockets.Add(address, Links.ListenAlsoAt(new IPEndPoint(address, EndPoint.Port)));
                _reported.Remove(address);
                LogListening(address, EndPoint.Port);
            }
        }
        catch (IOException e)
        {
            Report($"{e.GetBaseException().Message}; it tries again every second");
        }

        void Report(string reason)
        {
            if (_reported.Add(address))
            {
                LogNotListening(address, reason);
            }
        }
    }

    private async Task CloseAllButAsync(IPAddress[] wanted)
    {
        foreach (IPAddress address in _sockets.Keys.Except(wanted).ToArray())
        {
            await _sockets[address].DisposeAsync().ConfigureAwait(false);
            _sockets.Remove(address);
        }
    }

    [LoggerMessage(EventId = 4107, Level = LogLevel.Information, Message = "Also listening on {Address}, port {Port}")]
    private partial void LogListening(IPAddress address, int port);

    [LoggerMessage(
        EventId = 4108,
        Level = LogLevel.Warning,
        Message = "Lock traffic can't reach this process at its node's address {Address}: {Reason}")]
    private partial void LogNotListening(IPAddress address, string reason);
}
