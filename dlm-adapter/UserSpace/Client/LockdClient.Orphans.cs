using System.Collections.Concurrent;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <content>What clients of this lockd have left behind.</content>
public sealed partial class LockdClient
{
    private readonly ConcurrentDictionary<ulong, OrphanRequest> _orphanRequests = new();

    /// <summary>
    /// The orphans that this node's lockd keeps in this lock space. To adopt one, take it in its mode with <see
    /// cref="LockFlags.Orphan"/>; to let others have the resource, release it then.
    /// </summary>
    /// <exception cref="LockLostException">The connection to lockd is over.</exception>
    public async ValueTask<IReadOnlyList<OrphanedLock>> GetOrphansAsync(CancellationToken cancellation = default)
    {
        ThrowIfLost();
        ulong number = NextNumber();
        OrphanRequest asked = new();
        _orphanRequests[number] = asked;
        try
        {
            Send(new ClientMessage { GetOrphans = new GetOrphans { Request = number } });
            if (_loss.IsLost)
            {
                throw _loss.ToException(Name);
            }

            return await asked.Answer.Task.Within(Lanes.Callers, null, cancellation).On(Lanes.Callers);
        }
        finally
        {
            _orphanRequests.TryRemove(number, out _);
        }
    }

    private sealed class OrphanRequest
    {
        private readonly List<OrphanedLock> _found = [];

        public TaskCompletionSource<IReadOnlyList<OrphanedLock>> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The request was sent again on a new connection.</summary>
        public void Restart()
        {
            if (!Answer.Task.IsCompleted)
            {
                _found.Clear();
            }
        }

        public void Take(Orphans part)
        {
            _found.AddRange(part.Locks.Select(o => new OrphanedLock(o.Resource, o.Mode.ToLockMode(), o.Process)));
            if (part.IsLast)
            {
                Answer.TrySetResult(_found);
            }
        }
    }
}
