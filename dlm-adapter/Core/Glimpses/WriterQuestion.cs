using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>A glimpse wants the value of one of this member's locks: see <see cref="LockSpaceCore.AnswerGlimpse"/>.</summary>
public readonly record struct WriterQuestion(MemberId Asker, ulong Inquiry, LockId Lock);
