namespace Cluster.Membership;

/// <summary>A fence device in a daemon's own file, of which the replicated state knows only the probes.</summary>
/// <param name="Level">The level that it belongs to.</param>
/// <param name="Name">Its name.</param>
/// <param name="Agent">Its agent; null if only another daemon's file has it.</param>
public readonly record struct FileDevice(int Level, string Name, string? Agent);
