namespace Cluster.Fencing;

/// <summary>What a probe can say of one question.</summary>
public enum ProbeVerdict
{
    /// <summary>The protocol cannot tell, or the probe did not come so far.</summary>
    Unknown,

    /// <summary>Yes.</summary>
    Good,

    /// <summary>No.</summary>
    Bad,
}
