using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>Carries out what <see cref="PairMaintenance"/> allows.</content>
internal sealed partial class TwoNodeStandoff
{
    private const string MayHaveContinued = "this node is in maintenance, so its peer may have continued alone with newer data";

    private bool _hasStoppedInTime;

    /// <summary>Whether the peer may have committed entries without this node. No later fence or word changes that.</summary>
    private bool MayBeBehind => maintenance.MayBeLeftBehind && !_hasStoppedInTime;

    /// <summary>The peer in maintenance, once this node may continue without a fence.</summary>
    private NodeRecord? Outwaited(MonotonicTime now, Incarnation ownLife)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.KeepMaintainedVote))
        {
            return null;
        }

        TimeSpan wait = maintenance.Wait;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.LeaveBehindEarly))
        {
            wait = TimeSpan.Zero;
        }

        return maintenance.MayLeaveBehind && now > silence.Since + wait && now > Over(_partner)
            && !HasQuorum(now) && Opponent(now) is null && MayAct(_partner, ownLife)
                ? state.FindNode(_partner)
                : null;
    }

    /// <summary>Takes only the peer's vote. It stays a member, and keeps what it holds (S3).</summary>
    private void LeaveBehind(MonotonicTime now, Incarnation ownLife)
    {
        if (Outwaited(now, ownLife) is null || pair.TryGoAlone(_peer, now, out _))
        {
            _phase = Phase.Watching;
        }
    }
}
