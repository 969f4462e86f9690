namespace Cluster.Tests.Support.Matrix;

/// <summary>When the fault strikes.</summary>
public enum Phase
{
    /// <summary>Shortly before the first command, so that the cluster is still dealing with it.</summary>
    Before,

    /// <summary>While the first command is under way.</summary>
    Start,

    /// <summary>Between the steps of a work that has several, as while a rebooting node is off.</summary>
    Middle,

    /// <summary>As the last step ends.</summary>
    End,
}
