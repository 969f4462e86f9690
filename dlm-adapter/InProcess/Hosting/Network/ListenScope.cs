namespace Cluster.Locks.Hosting;

/// <summary>Where a lock manager listens beside the address that it was given.</summary>
internal enum ListenScope
{
    /// <summary>Nowhere: an operator has chosen that address.</summary>
    Given,

    /// <summary>On every address of its node.</summary>
    Node,

    /// <summary>As <see cref="Node"/> if the given address is the node's first, else as <see cref="Given"/>.</summary>
    NodeIfFirst,
}
