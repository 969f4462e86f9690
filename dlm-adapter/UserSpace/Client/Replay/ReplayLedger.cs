using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// What a session holds and awaits, by the messages that it has sent and received. It keeps those messages themselves, so it
/// allocates nothing for a lock, and a replay carries fields that it does not know. No I/O; not thread-safe.
/// </summary>
internal sealed class ReplayLedger
{
    private const int BatchBytes = 32 * 1024;

    // A field's tag and length.
    private const int FramingBytes = 4;

    private readonly Dictionary<ulong, Entry> _locks = [];
    private readonly Dictionary<ulong, ClientMessage> _questions = [];

    /// <summary>Whether the session has ever requested a lock, so that its process may be registered as a holder.</summary>
    public bool HasRequested { get; private set; }

    /// <summary>The requests that change no lock and have no complete answer.</summary>
    public IReadOnlyCollection<ClientMessage> Questions => _questions.Values;

    /// <summary>Null unless it was sent.</summary>
    public ClientMessage? Goodbye { get; private set; }

    public void Sent(ClientMessage message)
    {
        switch (message.KindCase)
        {
            case ClientMessage.KindOneofCase.TakeLock:
                HasRequested = true;
                _locks[message.TakeLock.Lock] = new Entry { Take = message.TakeLock, Operations = 1 };
                break;
            case ClientMessage.KindOneofCase.ReleaseLock:
                _locks.Remove(message.ReleaseLock.Lock);
                break;
            case ClientMessage.KindOneofCase.ConvertLock when _locks.TryGetValue(message.ConvertLock.Lock, out Entry held):
                _locks[message.ConvertLock.Lock] = held with { Convert = message.ConvertLock, Operations = held.Operations + 1 };
                break;
            case ClientMessage.KindOneofCase.CancelConversion
                when _locks.TryGetValue(message.CancelConversion.Lock, out Entry converting):
                _locks[message.CancelConversion.Lock] = converting with { IsCanceled = converting.Convert is not null };
                break;
            case ClientMessage.KindOneofCase.GetStatus:
                _questions[message.GetStatus.Request] = message;
                break;
            case ClientMessage.KindOneofCase.GetOrphans:
                _questions[message.GetOrphans.Request] = message;
                break;
            case ClientMessage.KindOneofCase.TakeGlimpse:
                _questions[message.TakeGlimpse.Request] = message;
                break;
            case ClientMessage.KindOneofCase.RenewCached:
                _questions[message.RenewCached.Request] = message;
                break;
            case ClientMessage.KindOneofCase.Goodbye:
                Goodbye = message;
                break;
            default:
                break;
        }
    }

    public void Received(ServerMessage message)
    {
        switch (message.KindCase)
        {
            case ServerMessage.KindOneofCase.Granted:
                Answer(message.Granted.Lock, message.Granted.Held);
                break;
            case ServerMessage.KindOneofCase.Failed when message.Failed.Held is null:
                _locks.Remove(message.Failed.Lock);
                break;
            case ServerMessage.KindOneofCase.Failed:
                Answer(message.Failed.Lock, message.Failed.Held);
                break;
            case ServerMessage.KindOneofCase.Status:
                _questions.Remove(message.Status.Request);
                break;
            case ServerMessage.KindOneofCase.Orphans when message.Orphans.IsLast:
                _questions.Remove(message.Orphans.Request);
                break;
            case ServerMessage.KindOneofCase.Glimpsed:
                _questions.Remove(message.Glimpsed.Request);
                break;
            case ServerMessage.KindOneofCase.CacheRenewed:
                _questions.Remove(message.CacheRenewed.Request);
                break;
            default:
                break;
        }
    }

    /// <summary>All locks and requests in the order of their numbers, which puts parents first; at least one message.</summary>
    public IEnumerable<ReplayLocks> ToReplay()
    {
        HashSet<ulong> listed = [];
        ReplayLocks batch = new();
        int bytes = 0;
        foreach ((ulong number, Entry entry) in _locks.OrderBy(each => each.Key))
        {
            if (entry.Held is not null && entry.Take.Parent != 0 && !listed.Contains(entry.Take.Parent))
            {
                continue; // It was released with its parent.
            }

            ReplayedLock replayed = new()
            {
                Take = entry.Take,
                Held = entry.Held,
                Convert = entry.Convert,
                IsCanceled = entry.IsCanceled,
                Operations = entry.Operations,
            };
            int size = replayed.CalculateSize() + FramingBytes;
            if (bytes > 0 && bytes + size > BatchBytes)
            {
                yield return batch;
                (batch, bytes) = (new ReplayLocks(), 0);
            }

            listed.Add(number);
            batch.Locks.Add(replayed);
            bytes += size;
        }

        batch.IsLast = true;
        yield return batch;
    }

    private void Answer(ulong number, Held held)
    {
        ref Entry entry = ref CollectionsMarshal.GetValueRefOrNullRef(_locks, number);
        if (!Unsafe.IsNullRef(ref entry))
        {
            entry = entry with { Held = held, Convert = null, IsCanceled = false };
        }
    }

    private readonly record struct Entry(TakeLock Take, Held? Held, ConvertLock? Convert, bool IsCanceled, uint Operations);
}
