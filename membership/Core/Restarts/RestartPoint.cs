using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Where one of two voters stood when its daemon exited for a restart in place. It held all committed entries.</summary>
/// <param name="Term">Its term.</param>
/// <param name="LastIndex">The end of its log.</param>
/// <param name="CommitIndex">What it had applied.</param>
/// <param name="ValidUntil">The next daemon must start before this time, which is the end of the announced grace.</param>
public sealed record RestartPoint(Term Term, LogIndex LastIndex, LogIndex CommitIndex, MonotonicTime ValidUntil);
