using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Cluster.Runtime.Metrics;

/// <content>Peers, and each path to them.</content>
internal sealed partial class RuntimeMetrics
{
    private static readonly TimeSpan s_sameScrape = TimeSpan.FromMilliseconds(1);

    private IReadOnlyList<PeerLinkStatus> _peers = [];
    private long _peersReadAt;

    /// <summary>One look at the links for all instruments that are asked in a row.</summary>
    private IReadOnlyList<PeerLinkStatus> PeersOf(NodeRuntime runtime)
    {
        if (Stopwatch.GetElapsedTime(Volatile.Read(ref _peersReadAt)) > s_sameScrape)
        {
            _peers = runtime.Peers;
            Volatile.Write(ref _peersReadAt, Stopwatch.GetTimestamp());
        }

        return _peers;
    }

    private void ObservePeers(NodeRuntime runtime)
    {
        _meter.CreateObservableGauge(
            "cluster.peer.connected",
            () => PeersOf(runtime).Select(peer => Of(peer, peer.IsConnected ? 1 : 0)),
            null,
            "1 while the control connection to a peer is up on any path");
        _meter.CreateObservableCounter(
            "cluster.peer.pulses.received", () => PeersOf(runtime).Select(peer => Of(peer, peer.PulsesReceived)), null, "Datagrams accepted from a peer");
        _meter.CreateObservableCounter(
            "cluster.peer.pulses.refused",
            () => PeersOf(runtime).Select(peer => Of(peer, peer.PulsesRefused)),
            null,
            "Datagrams in a peer's name that were rejected as forged or replayed");
        Path("cluster.peer.path.connected", "1 while the control connection to a peer is up on a path", path => path.IsConnected ? 1 : 0);
        Path("cluster.peer.path.used", "1 on the active path to a peer, which carries the traffic that uses one path only", path => path.IsUsed ? 1 : 0);
        PathSum("cluster.peer.path.connects", null, "Connections made over a path to a peer", path => path.Connects);
        PathSum("cluster.peer.path.sent", "By", "Bytes sent over a path to a peer", path => path.BytesSent);
        PathSum("cluster.peer.path.pulses.sent", null, "Datagrams sent over a path to a peer", path => path.PulsesSent);
        PathSum(
            "cluster.peer.path.errors", null, "Messages to a peer that were dropped here or that the operating system did not take",
            path => path.FramesDropped + path.PulseErrors);
        PathTime("cluster.peer.path.heard.age", "Time since a peer last acknowledged a heartbeat on a path; absent if it never has", path => path.LastHeard);
        PathTime("cluster.peer.path.round.trip", "Round-trip time of the last acknowledged heartbeat", path => path.RoundTrip);
        Gauge(
            "cluster.pulse.realtime",
            () => runtime.IsPulseRealtime ? 1 : 0,
            "1 when the heartbeat thread has real-time priority; 0 when the kernel does not permit that (CAP_SYS_NICE)");
        Counter("cluster.pulse.strangers", () => runtime.StrangePulses, null, "Datagrams from unknown senders");

        void Path(string name, string description, Func<PeerPathStatus, long> value) =>
            _meter.CreateObservableGauge(name, () => Paths(path => (long?)value(path)), null, description);

        void PathSum(string name, string? unit, string description, Func<PeerPathStatus, long> value) =>
            _meter.CreateObservableCounter(name, () => Paths(path => (long?)value(path)), unit, description);

        void PathTime(string name, string description, Func<PeerPathStatus, TimeSpan?> value) =>
            _meter.CreateObservableGauge(name, () => Paths(path => value(path)?.TotalSeconds), "s", description);

        IEnumerable<Measurement<T>> Paths<T>(Func<PeerPathStatus, T?> value)
            where T : struct
        {
            foreach (PeerLinkStatus peer in PeersOf(runtime))
            {
                foreach (PeerPathStatus path in peer.Paths)
                {
                    if (value(path) is { } known)
                    {
                        yield return new Measurement<T>(known, new("peer", peer.Name), new("address", path.Address.ToString()));
                    }
                }
            }
        }
    }

    private static Measurement<long> Of(PeerLinkStatus peer, long value) => new(value, new KeyValuePair<string, object?>("peer", peer.Name));
}
