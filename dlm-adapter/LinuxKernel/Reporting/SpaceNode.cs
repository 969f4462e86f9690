namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>A node of a lock space: its id in the kernel, its member of the group, and its name.</summary>
internal readonly record struct SpaceNode(int NodeId, ulong Member, string Name);
