namespace Cluster.Locks.Inspection;

/// <summary>Which resources are asked for.</summary>
public enum ResourceFilter
{
    /// <summary>All that have locks.</summary>
    Used,

    /// <summary>Resources with waiting requests.</summary>
    Contended,

    /// <summary>Resources with orphaned locks. The member that keeps those locks reports them, not the master.</summary>
    Orphaned,
}
