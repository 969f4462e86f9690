namespace Cluster.Locks.Hosting;

/// <content>Messages from and to the members on the same <see cref="InProcess.InMemoryLink"/>.</content>
internal sealed partial class LockSpaceHost : IInboxReader
{
    private readonly Inbox? _inbox;

    void IInboxReader.Take(ReadOnlySpan<ArrivedMessage> messages)
    {
        _receiving = true;
        Take(messages);
        _receiving = false;
        _port.Flush(now: true);
    }

    // Begun before the gate is taken, so that it ends after the gate is released.
    private Courier.Round BeginRound() => _inbox is null || _gate.IsHeldByCurrentThread ? default : Courier.Begin();
}
