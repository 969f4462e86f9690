namespace Cluster.Membership;

/// <summary>Why a daemon can't restart and keep its members.</summary>
/// <param name="Reason">What stands in the way, and what to do.</param>
/// <param name="IsTemporary">It may pass, or would prevent a graceful leave too: stopping instead is no remedy.</param>
public sealed record RestartRefusal(string Reason, bool IsTemporary = false);
