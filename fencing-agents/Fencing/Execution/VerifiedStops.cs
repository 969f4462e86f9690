using System.Collections.Concurrent;

namespace Cluster.Fencing;

/// <summary>
/// For each target, the last order with which one version of a device took it from on to off. That destroyed the incarnation that
/// the operation fences, so a machine that is suspended later is another boot. It proves nothing for another operation.
/// </summary>
internal sealed class VerifiedStops(TimeProvider time)
{
    private static readonly TimeSpan s_validity = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (FenceRequest Order, long At)> _byTarget = new(StringComparer.Ordinal);

    public void Remember(FenceRequest order) => _byTarget[order.Target] = (order, time.GetTimestamp());

    public void Forget(string target) => _byTarget.TryRemove(target, out _);

    // Plugs that the device lists can change without a new version of the device.
    public bool Covers(FenceRequest retry) =>
        retry.Operation != 0
        && _byTarget.TryGetValue(retry.Target, out var stop)
        && stop.Order.Operation == retry.Operation
        && stop.Order.Plugs.SequenceEqual(retry.Plugs, StringComparer.Ordinal)
        && time.GetElapsedTime(stop.At) < s_validity;
}
