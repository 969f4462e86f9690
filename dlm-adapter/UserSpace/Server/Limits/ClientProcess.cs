using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A process that is connected or holds locks, and what it uses in all lock spaces together.</summary>
/// <param name="identity">The process; lockd's own for a client off the node.</param>
/// <param name="remoteName">The name in the certificate of a client off the node. Each such name has limits of its own.</param>
internal sealed class ClientProcess(ProcessIdentity identity, string? remoteName = null)
{
    private int _locks;

    public ProcessIdentity Identity { get; } = identity;

    public string? RemoteName => remoteName;

    /// <summary>The user as which it first connected. Null unless <see cref="ClientLimits"/> counts it.</summary>
    public ClientUser? User { get; init; }

    /// <summary>How a refusal calls it.</summary>
    public string Description => remoteName is null ? $"process {Identity.Id}" : $"client {remoteName}";

    /// <summary>From the Hello of its sessions. Guarded by <see cref="ClientLimits"/>; changes only while it has none.</summary>
    public ulong HeirStartTicks { get; set; }

    public HolderProcess Holder => new(Identity.Id, Identity.StartTicks)
    {
        Linger = LingerOf(Identity.Id),
        HeirStartTicks = HeirStartTicks,
    };

    /// <summary>The program's or remote client's name for operators, read when first needed; null if it can't be.</summary>
    public string? Command => field ??= remoteName ?? ReadCommand();

    /// <summary>Sessions, and connections that are none yet. Guarded by <see cref="ClientLimits"/>.</summary>
    public int Connections { get; set; }

    /// <summary>Guarded by <see cref="ClientLimits"/>.</summary>
    public int Sessions { get; set; }

    /// <summary>Locks held and requests that wait.</summary>
    public int Locks => Volatile.Read(ref _locks);

    /// <summary>lockd itself is the holder for clients off the node, whose leases may outlast it.</summary>
    public static TimeSpan LingerOf(int process) =>
        process == Environment.ProcessId ? Leases.RemoteLease.MaxLength : TimeSpan.Zero;

    /// <summary>Whether a signal, a debugger or its cgroup has stopped it.</summary>
    public bool IsPaused() =>
        ProcessStat.TryRead($"/proc/{Identity.Id}") is { State: 'T' or 't' } || CgroupFreezer.IsFrozen($"/proc/{Identity.Id}");

    public void CountLocks(int change)
    {
        Interlocked.Add(ref _locks, change);
        User?.CountLocks(change);
    }

    private string? ReadCommand() => BestEffort.Read(() =>
    {
        // A process chooses this name itself, and it ends up on an operator's terminal.
        string name = File.ReadAllText($"/proc/{Identity.Id}/comm").TrimEnd('\n');
        return Identity.HasEnded() ? null : string.Concat(name.Select(each => char.IsControl(each) ? '?' : each));
    });
}
