using Cluster.Locks.Inspection;

namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>A resource in the kernel's table. Its master has the locks of all nodes, any other node only its own.</summary>
/// <param name="Name">Its name as operators see it.</param>
/// <param name="IsMastered">This node is its master.</param>
/// <param name="Locks">Granted, converting and waiting locks, each in the order of its queue.</param>
internal sealed record KernelResource(string Name, bool IsMastered, List<KernelLock> Locks)
{
    private const int MaxLocks = 100;
    private const int MaxBlockers = 8;

    public bool IsContended => Locks.Exists(each => each.Wants is not null);

    /// <summary>The same on the master and on the user's node, and unlike the id of any POSIX lock.</summary>
    public static string IdOf(KernelLock held, SpaceStatus status) => $"k{NodeOf(held, status).NodeId}/{held.Number:x}";

    public ResourceReport ToReport(SpaceStatus status) => new()
    {
        Name = Name,
        Locks =
        [
            .. Locks.Take(MaxLocks).Select((each, at) => new LockReport
            {
                Id = IdOf(each, status),
                Member = NodeOf(each, status).Member,
                State = each.Wants is null ? "granted" : each.Holds is null ? "waiting" : "converting",
                Mode = each.Holds?.ToString(),
                Wants = each.Wants?.ToString(),
                WaitsFor = each.Wants is { } mode ? [.. Blockers(at, mode).Select(other => IdOf(other, status))] : null,
            }),
        ],
        More = Locks.Count > MaxLocks ? Locks.Count - MaxLocks : null,
    };

    // The kernel keeps the locks of a departed node until its recovery purges them.
    private static SpaceNode NodeOf(KernelLock held, SpaceStatus status) => status.Nodes.FirstOrDefault(
        node => held.IsLocal ? node.Member == status.Member : node.NodeId == held.RemoteNode,
        new SpaceNode(held.RemoteNode, held.IsLocal ? status.Member : 0, ""));

    /// <summary>The holders of conflicting modes; without any, the request before it in the queues.</summary>
    private IEnumerable<KernelLock> Blockers(int waiter, LockMode wants)
    {
        KernelLock[] holders =
        [
            .. Locks.Where((each, at) => at != waiter && each.Holds is { } held && !LockCompatibility.AreCompatible(held, wants))
                .Take(MaxBlockers),
        ];
        return holders.Length > 0 ? holders : Locks.Take(waiter).Where(each => each.Wants is not null).TakeLast(1);
    }
}
