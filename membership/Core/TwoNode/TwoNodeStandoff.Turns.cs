using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>Who of the two goes first, and how long the other waits.</content>
internal sealed partial class TwoNodeStandoff
{
    private uint? _delayMs;

    private MonotonicTime Patience(NodeRecord peer) => IsFavoured(peer) || Breaks(MembershipMutations.NoTurns) ? Over(peer.Id) : Over(peer.Id) + settings.Values.Quorum.TwoNodeDelay;

    private bool IsFavoured(NodeRecord peer) => state.FindNode(options.Self) is { } own && FirstTurn.IsOf(own, peer, settings.Values.Quorum);

    /// <summary>Of the first device, before the first attempt; drawn once.</summary>
    private TimeSpan Delay(NodeRecord peer)
    {
        _delayMs ??= targetLevels.DrawDelayMs(LevelsOf(peer.Id)[0], peer.Name);
        return _failures == 0 && !Breaks(MembershipMutations.SkipDelay) ? TimeSpan.FromMilliseconds(_delayMs.Value) : TimeSpan.Zero;
    }
}
