namespace Cluster.Simulation.Fleet;

/// <summary>What the operators mean a machine to be.</summary>
internal enum MachineDuty
{
    /// <summary>Nothing: it stands ready, with an empty disk and no number.</summary>
    Spare,

    /// <summary>A node of the cluster.</summary>
    Serves,

    /// <summary>A node that is to leave for good: drained, said farewell, switched off, removed.</summary>
    Departs,

    /// <summary>It was removed and runs all the same, with its old disk and number.</summary>
    Haunts,
}
