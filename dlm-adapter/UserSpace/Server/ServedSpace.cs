using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>This lockd's member of one lock space, and the processes that hold locks through it.</summary>
internal sealed record ServedSpace(LockSpaceHost Host, HolderTickets Holders)
{
    public required LockSpaceRules Settings { get; init; }

    /// <summary>Null if blocking notices have no deadline.</summary>
    public NoticeWatch? Notices { get; init; }

    /// <summary>Null if its grants are not recorded.</summary>
    public SpaceRecord? Record => Holders.Record;

    /// <summary>Under the space's gate.</summary>
    public List<LostLocks> Lost { get; } = [];

    /// <summary>Ends when the sessions that are closing now have left all their orphans. Set under the space's gate.</summary>
    public Task Orphaning { get; set; } = Task.CompletedTask;

    /// <summary>Set before a member that holds nothing leaves.</summary>
    public bool IsLeftUnused { get; set; }
}
