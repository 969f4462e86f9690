using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>One connection of a client, whatever carries it. A session may have several, one after the other.</summary>
internal interface IClientLink : IAsyncDisposable
{
    /// <summary>Whether this end cut it off, for a protocol error or a full queue. Its session is not resumed then.</summary>
    bool IsFaulted { get; }

    /// <summary>Queues a message, and never waits: the caller may hold the space's gate. False when it is closed.</summary>
    bool TrySend(ServerMessage message);

    /// <summary>Queues the one short message that says why the connection ends, even after it was cut off.</summary>
    void SendLast(ServerMessage message);

    /// <inheritdoc cref="MessageConnection{TSend, TReceive}.ReceiveAsync"/>
    Task<ClientMessage> ReceiveAsync(CancellationToken cancellation);

    /// <inheritdoc cref="MessageConnection{TSend, TReceive}.ReadAllAsync"/>
    Task<string> ReadAllAsync(Func<ClientMessage, ValueTask<bool>> handle);

    /// <summary>Ends <see cref="ReadAllAsync"/> after the messages that have arrived.</summary>
    void StopReceiving();

    /// <summary>Ends reading and writing at once; what is queued is dropped.</summary>
    void Abort(string reason);

    /// <summary>Sends what is queued, for a bounded time, then closes. May be repeated.</summary>
    ValueTask CloseAsync();
}
