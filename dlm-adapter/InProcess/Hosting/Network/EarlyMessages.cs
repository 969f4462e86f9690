namespace Cluster.Locks.Hosting;

/// <summary>
/// Messages that overtook the start that confirms their sender. Dropping them would be safe, since the sender repeats them, but
/// would add its retransmission timeout to a join. Not thread-safe.
/// </summary>
internal sealed class EarlyMessages
{
    private const int MaxMessages = 4096;
    private const int MaxBytes = 4 * 1024 * 1024;

    private readonly Queue<ArrivedMessage> _messages = new();
    private int _bytes;

    /// <summary>Keeps a message. The oldest give way, so that senders that are never confirmed can't use up the room.</summary>
    /// <returns>How many messages were dropped.</returns>
    public int Keep(in ArrivedMessage message)
    {
        _messages.Enqueue(message);
        _bytes += message.Bytes;
        int dropped = 0;
        for (; _messages.Count > MaxMessages || _bytes > MaxBytes; dropped++)
        {
            _bytes -= _messages.Dequeue().Bytes;
        }

        return dropped;
    }

    /// <summary>Removes and returns all, in the order of their arrival.</summary>
    public ArrivedMessage[] TakeAll()
    {
        ArrivedMessage[] all = [.. _messages];
        _messages.Clear();
        _bytes = 0;
        return all;
    }
}
