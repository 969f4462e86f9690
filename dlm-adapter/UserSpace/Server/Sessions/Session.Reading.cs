using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <content>
/// The loop that reads a session serves all lock spaces. A message that would hold it up waits in the space's queue, and the
/// session reads no other meanwhile.
/// </content>
internal sealed partial class Session
{
    // The release of a parent looks at each lock of its tree, which may be all of its session.
    private const int MaxLocksVisitedOnLoop = 1000;

    private ValueTask<bool> EnterAndHandleAsync(ClientMessage message)
    {
        if (MayTakeLong(message) || (!Space.GateQueue.IsEmpty && IsTry(message)) || !Space.GateQueue.TryEnter())
        {
            return new ValueTask<bool>(QueueAsync(message));
        }

        try
        {
            return HandleAsync(message);
        }
        finally
        {
            Space.Gate.Exit();
        }
    }

    // It would be refused if it overtook another session's release.
    private static bool IsTry(ClientMessage message) =>
        ((LockFlags)(message.TakeLock?.Flags ?? message.ConvertLock?.Flags ?? 0)).HasFlag(LockFlags.NoQueue);

    private bool MayTakeLong(ClientMessage message) =>
        message.GetOrphans is not null
        || (client.Locks > MaxLocksVisitedOnLoop && message.ReleaseLock is { } asked && Find(asked.Lock)?.SubLocks?.Count > 0);

    private Task<bool> QueueAsync(ClientMessage message) =>
        Space.GateQueue.RunAsync(() => HandleAsync(message).AsTask()).Unwrap();

    // Under the gate until its first wait.
    private ValueTask<bool> HandleAsync(ClientMessage message) => message.TakeLock is { } take ? TakeAsync(take)
        : MustAwaitMaster(message) ? HandleWithMasterAsync(message)
        : new ValueTask<bool>(Handle(message));
}
