using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Collects entries for other members, and sends a message whenever one member's batch is full.</summary>
internal sealed class MessageBatches<T>(ReliableChannel channel, int size, Func<IReadOnlyList<T>, LockMessageBody> message)
{
    private readonly SortedDictionary<MemberId, List<T>> _batches = [];

    public void Add(MemberId to, in T entry)
    {
        if (!_batches.TryGetValue(to, out List<T>? batch))
        {
            batch = new List<T>(size);
            _batches.Add(to, batch);
        }

        batch.Add(entry);
        if (batch.Count == size)
        {
            channel.Send(to, message(batch));
            _batches[to] = new List<T>(size);
        }
    }

    /// <summary>Sends the batches that are not full. Nothing may be added afterwards.</summary>
    public void SendRest()
    {
        foreach ((MemberId to, List<T> batch) in _batches)
        {
            if (batch.Count > 0)
            {
                channel.Send(to, message(batch));
            }
        }
    }
}
