using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>A human's word instead of a device's.</content>
/// <remarks>
/// <para>
/// Why an operator's word that the peer is off lets this node go on alone, as safely as a device that was asked does: of the four points of the argument above, the word takes
/// the place of the agent in the fourth only.
/// </para>
/// <para>
/// In step, and part of an assembled cluster, this node must be all the same (1): the word is about where the peer is, not about what it did before. A node that has just booted may
/// have been left behind by a peer that went on without it, and has the older truth; nobody's word makes it the newer one. The peer must have been silent for as long as any lease can last (2). The
/// delay of the side that is not favoured is not kept: it is there so that not both have each other switched off, and here nobody is switched off (3). The intent is on disk before the word
/// counts, and whatever is heard of the peer from then on makes it void (4), until its end is committed: a human may be wrong, and a life that speaks is not given away.
/// </para>
/// <para>
/// What the peer held is given away on the word, to groups that take it: those that demand more wait until a device has seen it off.
/// </para>
/// </remarks>
internal sealed partial class TwoNodeStandoff
{
    private HumanWord? _word;

    private bool IsWordVoid => _word is not null && _heard.GetValueOrDefault(_peer, MonotonicTime.DistantPast) >= _durableAt;

    /// <summary>The peer without which a confirmation would let this node continue, once its lease is over; null if there is none.</summary>
    public NodeRecord? Confirmable(Incarnation ownLife, MonotonicTime now) =>
        state.FindNode(Other()) is { State: not NodeLifeState.Absent } peer
        && !HasQuorum(now) && HasSay(peer.Id) && MayAct(peer.Id, ownLife) && !MayBeBehind
            ? peer
            : null;

    /// <summary>Takes a human's word that the silent peer is stopped.</summary>
    /// <param name="node">The peer.</param>
    /// <param name="life">The life that it is about; <see cref="Incarnation.None"/> for the newest known.</param>
    /// <param name="word">Who says so, and how that person knows.</param>
    /// <param name="ownLife">This process's life as a member.</param>
    /// <param name="now">The time.</param>
    /// <param name="cancels">Takes the attempt that is under way: its agent must not switch the peer off once it is back.</param>
    /// <param name="isDry">Only says what the answer would be.</param>
    /// <returns>Null when this node is in no standoff with that one; empty when the word was taken; otherwise why it was not.</returns>
    public string? Confirm(
        NodeId node, Incarnation life, HumanWord word, Incarnation ownLife, MonotonicTime now, List<(OperationId Operation, uint Attempt)> cancels, bool isDry = false)
    {
        if (_phase is Phase.Proven or Phase.Recording && _peer == node)
        {
            return "";
        }

        if (Other() != node || HasQuorum(now) || state.FindNode(node) is not { } peer)
        {
            return null;
        }

        if (WhyNotTaken(peer, life, ownLife, now) is { } refusal)
        {
            return refusal;
        }

        if (isDry)
        {
            return "";
        }

        _word = word;
        _trouble = "";
        if (_phase == Phase.Ordered)
        {
            cancels.Add((default, (uint)_intent.Attempt));
        }

        if (_phase != Phase.Noted)
        {
            Note(peer, now);
        }

        return "";
    }

    private string? WhyNotTaken(NodeRecord peer, Incarnation life, Incarnation ownLife, MonotonicTime now)
    {
        if (life != Incarnation.None && life != peer.Incarnation)
        {
            return $"incarnation {life.Value} of {peer.Name} has ended; its newest is {peer.Incarnation.Value}";
        }

        if (now <= Over(peer.Id))
        {
            return $"{peer.Name} was heard a moment ago, or its lease may still be valid; wait until it has been silent for longer";
        }

        // Its next daemon would take a restart point for proof that this node has committed nothing alone.
        if (peer.IsRestarting && now <= Over(peer.Id) + (peer.RestartGrace * settings.Timing.ClockRateBound))
        {
            return $"the daemon of {peer.Name} is restarting, and may return; wait until members.restartGrace has passed";
        }

        if (!HasSay(peer.Id))
        {
            return $"{peer.Name} has a majority of the votes by itself, so it may have committed entries that this node lacks: bring {peer.Name} back";
        }

        if (MayBeBehind)
        {
            return $"{MayHaveContinued}, even if it is off now: bring {peer.Name} back, or see clusterctl status for a recovery";
        }

        if (HasMet(peer.Id) && !MayAct(peer.Id, ownLife))
        {
            return $"this node is not a member of the assembled cluster, so it can't continue alone: bring {peer.Name} back";
        }

        return !MayAct(peer.Id, ownLife)
            ? $"this node has not connected to {peer.Name} since its daemon started, so {peer.Name} may have continued alone and have newer data, even if it is off "
                + $"now. Bring {peer.Name} back, at least until the two have connected"
            : Confirmable(ownLife, now) is null ? $"{peer.Name} is no member, but its vote is needed: bring {peer.Name} back"
            : null;
    }

    /// <summary>The intent is on disk: what the word says counts as observed from here on.</summary>
    private void TakeWord()
    {
        string note = _word!.Note.Length == 0 ? "" : $": {_word.Note}";
        _outcome = new AttemptOutcome(true, Evidence.ConfirmedByHuman, "", $"confirmed by {_word.Who}{note}", "", TimeSpan.Zero);
        _phase = Phase.Proven;
    }

    /// <summary>What is committed, once this node goes on alone, of a peer that is stopped on a human's word.</summary>
    private FenceConfirm ConfirmationOf(HumanWord word) => new() { Node = _peer.Value, Incarnation = _life.Value, Who = word.Who, Note = word.Note };
}
