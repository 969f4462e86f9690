using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Where one of two voters stood when its daemon exited for a restart in place, or while its peer was in maintenance. It held all
/// committed entries.
/// </summary>
/// <param name="Term">Its term.</param>
/// <param name="LastIndex">The end of its log.</param>
/// <param name="CommitIndex">What it had applied.</param>
/// <param name="ValidUntil">The next daemon must start before this time, such as the end of the announced grace.</param>
/// <param name="Wait">The silence after which it may continue without its peer in maintenance; zero if it may not.</param>
public sealed record RestartPoint(
    Term Term, LogIndex LastIndex, LogIndex CommitIndex, MonotonicTime ValidUntil, TimeSpan Wait = default)
{
    /// <summary>The schedules that it kept with its peer. Only a point that was left after the last input has any.</summary>
    public IReadOnlyList<TurnBinding> Turns { get; init; } = [];

    /// <inheritdoc/>
    public bool Equals(RestartPoint? other) =>
        other is not null
        && (Term, LastIndex, CommitIndex, ValidUntil, Wait)
            == (other.Term, other.LastIndex, other.CommitIndex, other.ValidUntil, other.Wait)
        && Turns.SequenceEqual(other.Turns);

    /// <inheritdoc/>
    public override int GetHashCode() => LastIndex.GetHashCode();
}
