using System.Net;
using System.Net.Sockets;
using Cluster.Transport;
using Cluster.Transport.Pulse;

namespace Cluster.Runtime.Links;

/// <summary>The sockets at which this node listens for its peers, one for each of its addresses. Changed by one thread at a time.</summary>
/// <param name="options">Settings of links.</param>
/// <param name="receiver">Takes what arrives at any of them.</param>
/// <param name="pulse">Listens for pulses at the same addresses.</param>
/// <param name="background">Whose turn it is to change them, once the node has started.</param>
/// <param name="noPulse">Told why it does not at one of them.</param>
internal sealed class PeerListeners(LinkOptions options, ILinkReceiver receiver, PulseHub pulse, BackgroundWork background, Action<string> noPulse) : IAsyncDisposable
{
    private static readonly TimeSpan s_againAfter = TimeSpan.FromSeconds(2);

    private Entry[] _entries = [];
    private IReadOnlyList<PeerAddress> _wanted = [];
    private Timer? _again;

    /// <summary>Where this node listens.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => [.. Volatile.Read(ref _entries).Select(entry => (IPEndPoint)entry.Listener.EndPoint)];

    /// <summary>The nodes whose urgent connection to this one stands.</summary>
    public IReadOnlySet<uint> Heard => Volatile.Read(ref _entries).SelectMany(static entry => entry.Listener.Peers)
        .Where(static peer => peer.Priority == LinkPriority.Urgent).Select(static peer => peer.Node).ToHashSet();

    /// <summary>Listens at one more address.</summary>
    /// <exception cref="IOException">It can't.</exception>
    public void Add(PeerAddress address)
    {
        LinkListener listener = Start(address);
        Volatile.Write(ref _entries, [.. _entries, new Entry(address, listener)]);
        if (pulse.Listen((IPEndPoint)listener.EndPoint) is { } problem)
        {
            noPulse(problem);
        }
    }

    /// <summary>
    /// Listens at the addresses given and no others. An address that can't be listened at is told, and the others still serve. It may come to the machine
    /// after the cluster was told of it, so it is tried again and again, silently.
    /// </summary>
    public async Task UpdateAsync(IReadOnlyList<PeerAddress> addresses, Action<PeerAddress, string> failed)
    {
        _wanted = addresses;
        Entry[] over = [.. _entries.Where(entry => !addresses.Contains(entry.Address))];
        Volatile.Write(ref _entries, [.. _entries.Except(over)]);
        foreach (Entry entry in over)
        {
            pulse.StopListening((IPEndPoint)entry.Listener.EndPoint);
        }

        await DisposeAsync(over).ConfigureAwait(false);
        foreach (PeerAddress address in addresses)
        {
            if (Array.Exists(_entries, entry => entry.Address == address && !HasMoved(entry)))
            {
                continue;
            }

            try
            {
                Add(address);
            }
            catch (Exception e) when (e is IOException or SocketException)
            {
                failed(address, e.Message);
                _again ??= new Timer(_ => background.Run("listening at all addresses", () => UpdateAsync(_wanted, static (_, _) => { })));
                _again.Change(s_againAfter, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Listens at the new address, too, of a name that has moved. Peers may still know the former one.</summary>
    public Task FollowNamesAsync(Action<PeerAddress, string> failed) => Array.Exists(_entries, HasMoved)
        ? UpdateAsync([.. _wanted.Union(_entries.Select(entry => entry.Address))], failed)
        : Task.CompletedTask;

    /// <summary>Has all connections asked about again.</summary>
    public async Task ReconsiderAsync()
    {
        foreach (Entry entry in Volatile.Read(ref _entries))
        {
            await entry.Listener.ReconsiderAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_again is not null)
        {
            await _again.DisposeAsync().ConfigureAwait(false);
        }

        await DisposeAsync(_entries).ConfigureAwait(false);
    }

    private bool HasMoved(Entry entry) => options.Names.Known(entry.Address.Host) is { Length: > 0 } known
        && !known.Contains(((IPEndPoint)entry.Listener.EndPoint).Address);

    private LinkListener Start(PeerAddress address)
    {
        IPEndPoint known = PeerEndPoint.ToListenAt(address, options.Names);
        try
        {
            return LinkListener.Start(options, known, receiver);
        }
        catch (IOException e) when (e.InnerException is SocketException { SocketErrorCode: SocketError.AddressNotAvailable })
        {
            // A pod has a new address after each start.
            return LinkListener.Start(options, PeerEndPoint.ToListenAt(address, options.Names, awaitsLookup: true), receiver);
        }
    }

    private static Task DisposeAsync(IEnumerable<Entry> entries) =>
        Task.WhenAll(entries.Select(entry => entry.Listener.DisposeAsync().AsTask()));

    private sealed record Entry(PeerAddress Address, LinkListener Listener);
}
