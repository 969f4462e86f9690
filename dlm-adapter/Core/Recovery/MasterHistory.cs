using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>The generations whose grants a master has kept; see <see cref="LockMessageBody.PhaseDone"/>.</summary>
internal readonly record struct MasterHistory(Generation LastCompleted, Generation MasteringSince);
