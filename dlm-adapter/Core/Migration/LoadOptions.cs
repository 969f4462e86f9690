namespace Cluster.Locks.Mastering;

/// <summary>When a member's node counts as busy, and what that costs the member. Loads are percent of all CPU time.</summary>
public sealed record LoadOptions
{
    /// <summary>A node becomes busy at this load or more.</summary>
    public int BusyPercent { get; init; } = 80;

    /// <summary>A busy node becomes idle below this load.</summary>
    public int IdlePercent { get; init; } = 60;

    /// <summary>How long the load must be high before the node is busy.</summary>
    public TimeSpan BusyAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the load must be low before the node is idle. It doubles whenever the node is soon busy again.</summary>
    public TimeSpan IdleAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The limit of that doubling.</summary>
    public TimeSpan MaxIdleAfter { get; init; } = TimeSpan.FromMinutes(32);

    /// <summary>A busy member's use of a tree is divided by this.</summary>
    public double Handicap { get; init; } = 3;
}
