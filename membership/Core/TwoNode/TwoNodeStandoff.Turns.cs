using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>Who of the two goes first, and how long the other waits.</content>
internal sealed partial class TwoNodeStandoff
{
    private uint? _delayMs;

    private MonotonicTime Patience(NodeRecord peer)
    {
        TimeSpan turn = IsFavoured(peer) ? TimeSpan.Zero : settings.Values.Quorum.TwoNodeDelay;
        if (Mutants.IsOn(options.Mutations, MembershipMutations.NoTurns))
        {
            turn = TimeSpan.Zero;
        }

        return Over(peer.Id) + RestartGraceOf(peer) + turn;
    }

    /// <summary>
    /// A peer that announced a restart may be running after all, cut off, and take its usual turn. Waiting for at least two
    /// delays keeps the turns of the two a whole delay apart, whichever is favoured.
    /// </summary>
    private TimeSpan RestartGraceOf(NodeRecord peer)
    {
        bool isExcused = peer.IsRestarting && state.OpenOperation(peer.Id, peer.Incarnation) is null;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.IgnoreGrace))
        {
            isExcused = false;
        }

        TimeSpan least = 2 * settings.Values.Quorum.TwoNodeDelay;
        return !isExcused ? TimeSpan.Zero : peer.RestartGrace > least ? peer.RestartGrace : least;
    }

    private bool IsFavoured(NodeRecord peer) => state.FindNode(options.Self) is { } own && FirstTurn.IsOf(own, peer, settings.Values.Quorum);

    /// <summary>Of the first device, before the first attempt; drawn once.</summary>
    private TimeSpan Delay(NodeRecord peer)
    {
        _delayMs ??= targetLevels.DrawDelayMs(LevelsOf(peer.Id)[0], peer.Name);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.SkipDelay))
        {
            return TimeSpan.Zero;
        }

        return _failures == 0 ? TimeSpan.FromMilliseconds(_delayMs.Value) : TimeSpan.Zero;
    }
}
