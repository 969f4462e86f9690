namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// Gives each sequence of messages a number, so that a state of the search has one word for a link. 0 is the empty one.
/// </summary>
internal sealed class MessageQueues
{
    private readonly List<(int Head, int Tail)> _queues = [(-1, 0)];
    private readonly Dictionary<long, int> _appended = [];

    public int HeadOf(int queue) => _queues[queue].Head;

    public int TailOf(int queue) => _queues[queue].Tail;

    public int Append(int queue, int message)
    {
        // A long's hash is the XOR of its halves, which two small numbers would share with many others.
        long key = (queue * 0x1_9E37_79B1L) + message;
        if (!_appended.TryGetValue(key, out int longer))
        {
            (int Head, int Tail) entry = queue == 0 ? (message, 0) : (HeadOf(queue), Append(TailOf(queue), message));
            _appended.Add(key, longer = _queues.Count);
            _queues.Add(entry);
        }

        return longer;
    }
}
