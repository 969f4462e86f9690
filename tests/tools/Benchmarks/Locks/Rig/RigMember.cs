using Cluster.Locks.InProcess;
using Cluster.Locks.InProcess.Testing;

namespace Cluster.Benchmarks.Locks.Rig;

/// <summary>One member on a node of its own.</summary>
internal sealed record RigMember(InMemoryNode Node, LockSpace Space);
