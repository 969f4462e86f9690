using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's watch over incarnations that a new boot wants to replace. One that goes on renewing its lease was not ended by
/// a reboot: the join came from a copy of the machine, and must not be accepted when the original falls silent later.
/// </summary>
internal sealed class CopyWatch(
    SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts, LeaseGrantor grantor) : IDuty
{
    private readonly Proposal _proposal = new(log);
    private readonly SortedDictionary<NodeId, (Incarnation Incarnation, MonotonicTime Since)> _claimed = [];

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (!grantor.MayGrant(now))
        {
            return;
        }

        foreach (NodeRecord node in state.Nodes)
        {
            if (node.Successor is null)
            {
                continue;
            }

            bool isNew = !_claimed.TryGetValue(node.Id, out var claim) || claim.Incarnation != node.Incarnation;
            if (isNew)
            {
                _claimed[node.Id] = claim = (node.Incarnation, now);
            }

            // A lease's length leaves time for requests that were still under way. The leader sends itself none: it knows that
            // it runs.
            MonotonicTime late = claim.Since + settings.Timing.Lease;
            if (node.Incarnation == host.Incarnation ? isNew || now > late : contacts.HeardAt(node.Id, node.Incarnation) > late)
            {
                _claimed[node.Id] = (node.Incarnation, now);
                NodeCopied copied = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value };
                _proposal.Propose(new Command { RequiredLevel = FeatureLevels.EarnedEvidence, NodeCopied = copied }, now);
            }
        }
    }
}
