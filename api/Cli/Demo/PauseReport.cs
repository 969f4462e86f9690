namespace Cluster.Api.Cli.Demo;

/// <summary>What the pause before the hang has cost. docs/internals/operations.md documents the fields.</summary>
internal sealed record PauseReport(
    string Node, bool SameIncarnation, bool LocksKept, int PowerOffs, IReadOnlyList<TimelineStep> Timeline);
