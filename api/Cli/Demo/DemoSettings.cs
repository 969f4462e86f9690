namespace Cluster.Api.Cli.Demo;

/// <summary>How to run the demo.</summary>
internal sealed record DemoSettings(string? Report, bool Keep, string Stop, DemoBreak Break, ClusterChoices Cluster);
