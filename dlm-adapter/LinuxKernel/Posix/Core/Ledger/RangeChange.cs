namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>What a lock or an unlock has done to its owner's locks.</summary>
/// <param name="By">The lock or unlock.</param>
/// <param name="Removed">The locks that it overlaps.</param>
/// <param name="Remainders">Their parts outside its range, which stay locked.</param>
internal readonly record struct RangeChange(PlockRecord By, List<PlockRecord> Removed, List<PlockRecord> Remainders);
