namespace Cluster.Locks.Mastering;

/// <summary>A writer's answer to a glimpse. A writer that has no value answers with none.</summary>
public readonly record struct WriterAnswer(WriterOutcome Outcome, ValueContents Value = default, bool IsValueValid = false);
