using Cluster.Client;
using Cluster.Client.Processes;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A process that is connected or holds locks, and what it uses in all lock spaces together.</summary>
internal sealed class ClientProcess(ProcessIdentity identity)
{
    private int _locks;

    public ProcessIdentity Identity { get; } = identity;

    /// <summary>lockd itself is the holder for clients off the node, whose leases may outlast it.</summary>
    public HolderProcess Holder => new(Identity.Id, Identity.StartTicks)
    {
        Linger = Identity.Id == Environment.ProcessId ? Leases.RemoteLease.MaxLength : TimeSpan.Zero,
    };

    /// <summary>The program's name for operators, read when it is first needed; null if it can't be read.</summary>
    public string? Command => field ??= ReadCommand();

    /// <summary>Sessions, and connections that are none yet. Guarded by <see cref="ClientLimits"/>.</summary>
    public int Connections { get; set; }

    /// <summary>Guarded by <see cref="ClientLimits"/>.</summary>
    public int Sessions { get; set; }

    /// <summary>Locks held and requests that wait.</summary>
    public int Locks => Volatile.Read(ref _locks);

    public void CountLocks(int change) => Interlocked.Add(ref _locks, change);

    private string? ReadCommand()
    {
        try
        {
            // A process chooses this name itself, and it ends up on an operator's terminal.
            string name = File.ReadAllText($"/proc/{Identity.Id}/comm").TrimEnd('\n');
            return Identity.HasEnded() ? null : string.Concat(name.Select(each => char.IsControl(each) ? '?' : each));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
