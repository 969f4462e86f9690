using System.Runtime.CompilerServices;

// The ledger judges both the simulations of one lock space and the simulator's whole clusters.
[assembly: InternalsVisibleTo("Cluster.Locks.Tests")]
[assembly: InternalsVisibleTo("Cluster.Simulation")]
