using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A client's connection as frames over a stream, which it owns.</summary>
/// <param name="stream">The stream.</param>
/// <param name="queues">Bounds what waits to be sent.</param>
/// <param name="stopReceiving">Makes the stream end after what has arrived.</param>
internal sealed class StreamLink(Stream stream, QueueBudget queues, Action stopReceiving) : IClientLink
{
    private readonly MessageConnection<ServerMessage, ClientMessage> _connection =
        new(stream, ClientMessage.Parser, queues) { TryReadPlain = new PlainReader().TryReadRequest };

    public bool IsFaulted => _connection.IsFaulted;

    public bool TrySend(ServerMessage message) => _connection.TrySend(message);

    public bool TrySend(ReadOnlySpan<byte> encoded) => _connection.TrySend(encoded);

    public void SendLast(ServerMessage message) => _connection.SendLast(message);

    public Task<ClientMessage> ReceiveAsync(CancellationToken cancellation) => _connection.ReceiveAsync(cancellation);

    public Task<string> ReadAllAsync(Func<ClientMessage, ValueTask<bool>> handle) => _connection.ReadAllAsync(handle);

    public void StopReceiving() => stopReceiving();

    public void Abort(string reason) => _connection.Abort(reason);

    public ValueTask CloseAsync() => _connection.CloseAsync();

    public ValueTask DisposeAsync() => _connection.DisposeAsync();
}
