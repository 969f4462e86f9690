namespace Cluster.Locks.Mastering;

/// <summary>What a member answers to a <see cref="Canvass"/>. The values are part of the protocol.</summary>
internal enum NameUse
{
    /// <summary>It may be in use. The asker waits for the end of the recovery, unless its master answers.</summary>
    Unknown = 0,

    /// <summary>The sender neither masters the tree nor may hold a lock in it.</summary>
    Unused = 1,

    /// <summary>The sender masters the tree, and keeps it through this recovery.</summary>
    Mastered = 2,
}
