using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The PID namespace of a client that stands for its descendants, if that lies below lockd's. The client's orphans protect those
/// descendants until its heir has ended them, but the end of a container kills the heir too. No process can leave the namespace,
/// and its first process ends after all others (pid_namespaces(7)), so that end is the evidence instead (S3).
/// </summary>
internal sealed class ClientContainer(ProcessIdentity init)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Null in lockd's own namespace, and for a process that has entered its namespace from outside.</summary>
    public static ClientContainer? Of(ProcessIdentity client)
    {
        // Only files that every user may read. A parent at the same depth is in the same namespace.
        int depth = ProcessIdentity.NumbersOf(client.Id).Length;
        for (ProcessIdentity each = client; depth > 1;)
        {
            int[] numbers = ProcessIdentity.NumbersOf(each.Id);
            if (numbers.Length != depth
                || ProcessStat.TryRead($"/proc/{each.Id}") is not { } stat
                || stat.StartTicks != each.StartTicks)
            {
                break;
            }

            if (numbers[^1] == 1)
            {
                return new ClientContainer(each);
            }

            // A younger process has only reused the parent's number.
            if (stat.Parent <= 0 || ProcessIdentity.Of(stat.Parent) is not { } parent || parent.StartTicks > each.StartTicks)
            {
                break;
            }

            each = parent;
        }

        return null;
    }

    /// <summary>Runs <paramref name="close"/>, and releases the orphans that it leaves once the namespace has ended.</summary>
    /// <returns>False if there are none, or they were adopted or purged first, or the member has ended.</returns>
    public async Task<bool> ReleaseOrphansAsync(Session session, Func<Task> close)
    {
        LockSpaceHost space = session.Space;
        HostedOrphan[] older = OrphansOf(session);
        await close().ConfigureAwait(false);
        HostedOrphan[] left = [.. OrphansOf(session).Except(older)];
        while (true)
        {
            bool hasEnded = init.HasEnded();
            lock (space.Gate)
            {
                left = [.. left.Intersect(OrphansOf(session))];
                if (left.Length == 0 || space.Loss.IsLost)
                {
                    return false;
                }

                if (hasEnded)
                {
                    Array.ForEach(left, orphan => space.Step(space.Users.Orphans, (orphans, _) => orphans.Purge(orphan)));
                    return true;
                }
            }

            await Task.Delay(Pause, space.Loss.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static HostedOrphan[] OrphansOf(Session session)
    {
        lock (session.Space.Gate)
        {
            return [.. session.Space.Users.Orphans.All.Where(orphan => orphan.FormerProcess == session.Process.Id)];
        }
    }
}
