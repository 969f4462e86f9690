namespace Cluster.Api.Cli.Demo;

/// <summary>How to run the demo.</summary>
internal sealed record DemoSettings(string? Report, bool Keep, string Stop, DemoBreak Break, ClusterChoices Cluster)
{
    /// <summary>The kernel series of the guests that mount GFS2; null for a demo of processes.</summary>
    public string? GuestKernel { get; init; }
}
