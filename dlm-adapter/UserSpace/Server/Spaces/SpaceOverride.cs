using Cluster.Client;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Settings in which some lock spaces differ from <see cref="LockdSettings"/>; null: no difference.</summary>
/// <param name="Pattern">A lock space's name, or the beginning of names followed by <c>*</c>.</param>
public sealed record SpaceOverride(string Pattern)
{
    /// <summary>See <see cref="LockdSettings.RequiredEvidence"/>.</summary>
    public Evidence? RequiredEvidence { get; init; }

    /// <summary>See <see cref="LockdSettings.ValueBlockSize"/>.</summary>
    public int? ValueBlockSize { get; init; }

    /// <summary>See <see cref="LockdSettings.DeadlockInterval"/>.</summary>
    public TimeSpan? DeadlockInterval { get; init; }

    /// <summary>See <see cref="LockdSettings.Weight"/>.</summary>
    public int? Weight { get; init; }

    /// <summary>See <see cref="LockdSettings.MovesTrees"/>.</summary>
    public bool? MovesTrees { get; init; }

    /// <summary>Whether the others go on without this node as soon as it is suspect. A new name then costs a commit.</summary>
    public bool? SetsAside { get; init; }

    /// <summary>See <see cref="LockdSettings.NoticeTimeout"/>.</summary>
    public TimeSpan? NoticeTimeout { get; init; }

    /// <summary>The action of <see cref="LockdSettings.Holders"/>.</summary>
    public LateHolder? LateHolder { get; init; }

    /// <summary>The timeout of <see cref="LockdSettings.Holders"/>.</summary>
    public TimeSpan? HolderTimeout { get; init; }

    /// <summary>Who may use them.</summary>
    internal SpaceAccess? Access { get; init; }
}
