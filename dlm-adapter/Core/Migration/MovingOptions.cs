namespace Cluster.Locks.Mastering;

/// <summary>
/// When a tree of resources moves to the member that uses it most. Only with <see cref="MasteringPolicy.Directory"/>; who masters a tree decides.
/// </summary>
public sealed record MovingOptions
{
    /// <summary>No tree moves while its master lives.</summary>
    public static readonly MovingOptions Off = new() { MostAtOnce = 0 };

    /// <summary>How often the master compares who uses its trees.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>For how many periods in a row another member must have been ahead.</summary>
    public int PeriodsAhead { get; init; } = 3;

    /// <summary>Requests and conversions a second below which a member is not worth a move.</summary>
    public double LeastRate { get; init; } = 10;

    /// <summary>A tree with more locks stays where it is.</summary>
    public int MostLocks { get; init; } = 10_000;

    /// <summary>How many trees this member gives away at a time; 0: none ever.</summary>
    public int MostAtOnce { get; init; } = 8;

    /// <summary>How a node's load counts against its member.</summary>
    public LoadOptions Load { get; init; } = new();

    /// <summary>How long the users of a tree may take to pause; after that it stays, for the others wait.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMilliseconds(100);
}
