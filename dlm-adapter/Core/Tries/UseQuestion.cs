using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>A member asks whether a lock still excludes the mode of one of its tries.</summary>
internal readonly record struct UseQuestion(MemberId Asker, ulong Try, LockId Lock, LockMode Wanted);
