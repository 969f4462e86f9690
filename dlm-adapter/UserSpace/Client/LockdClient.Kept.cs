using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <content>
/// A lost session without a connection, of which the user still has some locks. Each of the others passes on when it is
/// released: the client reports which locks it keeps, and those only become fewer.
/// </content>
public sealed partial class LockdClient
{
    // So many numbers of any size fit in a message.
    private const int MaxKept = 5000;

    private static readonly TimeSpan s_keptPause = TimeSpan.FromSeconds(1);

    // The release of an adoption that was given up must leave its orphan, which a list of numbers can't express.
    private volatile bool _hasAdopted;
    private int _unreportedChanges;

    private void ReportKept()
    {
        if (_connection.IsTracked && !_hasAdopted && Interlocked.Increment(ref _unreportedChanges) == 1)
        {
            _ = ReportKeptAsync();
        }
    }

    // A lockd before release 0.9.0 never confirms. The locks then pass on together, with the last release.
    private async Task ReportKeptAsync()
    {
        await Lanes.Library.Yield();
        while (!IsDisposed && !_locks.IsEmpty)
        {
            int changes = Volatile.Read(ref _unreportedChanges);
            ICollection<ulong> kept = _locks.Keys;
            if (kept.Count > MaxKept || !await _connection.TryKeepOnlyAsync(kept).On(Lanes.Library))
            {
                await Lanes.Library.Pause(s_keptPause);
            }
            else if (Interlocked.Add(ref _unreportedChanges, -changes) == 0)
            {
                return;
            }
        }
    }
}
