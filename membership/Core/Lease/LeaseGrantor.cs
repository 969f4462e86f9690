using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The leader's side of the lease (S2). A follower stamps its request with its own clock; the grant returns the stamp, and the lease ends at stamp + lease
/// by that same clock. As the stamp was taken before the request arrived, the lease is over for certain when the leader's own clock has advanced by
/// lease × clock-rate bound since the arrival. The grant says how long the lease is, so that it is the leader's length on both sides.
/// </summary>
internal sealed class LeaseGrantor(
    NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts, Assembly assembly, MembershipMutations mutations)
{
    /// <summary>
    /// True when this leader may grant: no other leader can have been elected yet, and everything earlier leaders left is applied here, so that a
    /// declaration one of them proposed can't come into force behind a grant of ours.
    /// </summary>
    public bool MayGrant(MonotonicTime now)
    {
        ReplicatedLogStatus status = log.Status;
        bool mayGrant = status.IsLeader && status.BarrierCommitted && now < status.ConfirmedUntil;
        if (Mutants.IsOn(mutations, MembershipMutations.GrantBeforeBarrier))
        {
            mayGrant = status.IsLeader && now < status.ConfirmedUntil;
        }

        if (Mutants.IsOn(mutations, MembershipMutations.GrantUnconfirmed))
        {
            mayGrant = status.IsLeader && status.BarrierCommitted;
        }

        return mayGrant;
    }

    /// <summary>True when the members have leases as long as they are heard: this leader may grant, and the cluster is assembled (see <see cref="Assembly"/>).</summary>
    public bool IsGranting(MonotonicTime now) => MayGrant(now) && assembly.IsComplete;

    /// <summary>
    /// True when this leader may have nodes fenced by the cluster's own decision: nobody is missing of whom it would not be known whether they only could not be reached.
    /// </summary>
    public bool MayFence(MonotonicTime now) => MayGrant(now) && (assembly.IsComplete || assembly.IsEverybodyThere);

    /// <summary>Whether every running member has had the time to ask this leader for its lease.</summary>
    public bool KnowsMembers(MonotonicTime now) => now - log.Status.LeaderSince >= settings.Timing.LeaseBound;

    /// <summary>Whether this life of a node is to have its lease prolonged.</summary>
    public bool Deserves(NodeRecord node, Incarnation incarnation)
    {
        if (!assembly.IsComplete || node.State != NodeLifeState.Up || node.Incarnation != incarnation)
        {
            return false;
        }

        bool isCondemned = contacts.Of(node.Id).Condemned == incarnation;
        if (Mutants.IsOn(mutations, MembershipMutations.GrantToCondemned))
        {
            isCondemned = false;
        }

        // A false confirmation must be void in the log first, or the next leader could still take it as evidence.
        return !isCondemned && node.Confirmation is null && state.OpenOperation(node.Id, incarnation) is null;
    }

    public void Receive(LeaseRequest request, Incarnation own, MonotonicTime now, List<PeerMessage> messages)
    {
        if (!log.Status.IsLeader
            || state.FindNode(request.From) is not { } node
            || node.Incarnation != request.Incarnation)
        {
            return;
        }

        Contacts.Contact contact = contacts.Of(node.Id);
        contact.Asked(request.Cause, now);
        if (request.Term == log.Status.Term)
        {
            // One of an earlier term may have been under way while the whole cluster was down, and its sender with it.
            contacts.MarkHeard(node.Id, node.Incarnation, now);
        }

        if (MayGrant(now) && Deserves(node, request.Incarnation))
        {
            MembershipTiming timing = settings.Timing;
            contact.LastGrant = now;
            contact.LeaseOver = MonotonicTime.Max(contact.LeaseOver, now + timing.LeaseBound);
            messages.Add(new LeaseGrant(self, request.From, request.Incarnation, request.Stamp, own, timing.Lease));
        }
    }
}
