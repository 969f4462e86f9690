using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Network;

/// <summary>Holds back all that arrives over one direction of a link, and then delivers it in order. Nothing is lost.</summary>
/// <param name="time">The world's time.</param>
/// <param name="traffic">What the trace calls the messages.</param>
internal sealed class SlowLinks(Timeline time, string traffic)
{
    private readonly RandomStream _random = time.Stream($"slow {traffic}");
    private readonly SortedDictionary<(uint From, uint To), Queue<Action>> _held = [];

    /// <summary>The messages that have been delivered late.</summary>
    public int LateMessages { get; private set; }

    public bool HoldsAny => _held.Count > 0;

    public bool Holds(uint from, uint to) => HoldsAny && _held.ContainsKey((from, to));

    /// <summary>False if that direction is held already.</summary>
    public bool TryHold(uint from, uint to, long span)
    {
        if (!_held.TryAdd((from, to), new Queue<Action>()))
        {
            return false;
        }

        time.Trace.Line(from, $"{traffic} to host {to} are held for {SimTime.Text(span)}");
        time.After(span, () => DeliverNext(from, to));
        return true;
    }

    public void Deliver(uint from, uint to, Action arrive)
    {
        if (Holds(from, to))
        {
            _held[(from, to)].Enqueue(arrive);
        }
        else
        {
            arrive();
        }
    }

    // One at a time, so that the messages of other links come between them.
    private void DeliverNext(uint from, uint to)
    {
        if (!_held[(from, to)].TryDequeue(out Action? arrive))
        {
            _held.Remove((from, to));
            return;
        }

        LateMessages++;
        time.After(_random.LogMs(0.002, 0.2), () => DeliverNext(from, to));
        arrive();
    }
}
