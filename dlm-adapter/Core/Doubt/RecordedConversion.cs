using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>A conversion in flight, as it was requested.</summary>
internal readonly record struct RecordedConversion(LockMode Mode, LockFlags Flags, WaitTerms Terms, ValueContents Value);
