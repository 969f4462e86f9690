using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>A process that may be registered as a holder of a former member.</summary>
internal readonly record struct RecordedRegistration(MemberId Member, RecordedProcess Process, int Slot);
