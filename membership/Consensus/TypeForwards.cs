using System.Runtime.CompilerServices;
using Cluster.Consensus;

// Programs compiled against 0.6.0 look for these types in this assembly; they are in Cluster.Primitives.
[assembly: TypeForwardedTo(typeof(MonotonicTime))]
[assembly: TypeForwardedTo(typeof(NodeId))]
