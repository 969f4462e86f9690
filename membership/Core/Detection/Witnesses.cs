using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Chooses the members that the leader asks about a silent node. A small cluster asks all. A larger one asks a few of those that
/// the leader hears, so that a failed rack neither floods the network nor takes a node's witnesses with it.
/// </summary>
/// <remarks>
/// The voters take turns with each probe, and all are asked within <see cref="VoterTurns"/> probes: they have links to every
/// node, each needs the leader's count in case it succeeds it, and <see cref="HandoverSteward"/> looks for one that reaches the
/// node. Other members must connect first, so their turns last a lease. A member that has reached the node is asked each time.
/// </remarks>
internal sealed class Witnesses(NodeId self, SettingsInForce settings, ClusterState state, Contacts contacts)
{
    private const int MaxNodesAskingAll = 16;
    private const int OfEachKind = 2;
    private const int VoterTurns = 3;

    private readonly List<NodeId> _voters = [];
    private readonly List<NodeId> _others = [];
    private readonly List<NodeId> _chosen = [];
    private MonotonicTime _listedAt = MonotonicTime.DistantPast;

    /// <returns>A list that the next call overwrites.</returns>
    public List<NodeId> Next(NodeId target, MonotonicTime now)
    {
        _chosen.Clear();
        if (state.Nodes.Count <= MaxNodesAskingAll)
        {
            _chosen.AddRange(Peers.Where(id => id != target));
            return _chosen;
        }

        ListCandidates(now);
        Contacts.Contact contact = contacts.Of(target);
        int voters = Math.Max(OfEachKind, (_voters.Count + VoterTurns - 1) / VoterTurns);
        long firstVoter = (target.Value + contact.Probes++) * voters;
        for (int i = 0; i < voters && _voters.Count > 0; i++)
        {
            Add(_voters[(int)((firstVoter + i) % _voters.Count)], target);
        }

        if (now >= contact.WitnessesUntil && _others.Count > 0)
        {
            // At random, because neighbouring numbers tend to share a rack.
            SplitMix64 random = new(((ulong)target.Value << 32) + (ulong)contact.Probes);
            int first = (int)random.Below((ulong)_others.Count);
            contact.Witnesses = (_others[first], _others[(first + (_others.Count / 2)) % _others.Count]);
            contact.WitnessesUntil = now + settings.Timing.Lease;
        }

        Add(contact.Witnesses.First, target);
        Add(contact.Witnesses.Second, target);
        Add(contact.ReachedBy, target);
        return _chosen;
    }

    private IEnumerable<NodeId> Peers =>
        state.Nodes.Where(node => node.State == NodeLifeState.Up && node.Id != self).Select(node => node.Id);

    private void Add(NodeId witness, NodeId target)
    {
        if (witness != target && !_chosen.Contains(witness) && state.FindNode(witness) is { State: NodeLifeState.Up })
        {
            _chosen.Add(witness);
        }
    }

    private void ListCandidates(MonotonicTime now)
    {
        if (now == _listedAt)
        {
            return;
        }

        _listedAt = now;
        _voters.Clear();
        _others.Clear();
        MonotonicTime recently = now - (settings.Timing.Lease / 2);
        foreach (NodeId peer in Peers)
        {
            if (state.Configuration.IsVoter(peer))
            {
                _voters.Add(peer);
            }
            else if (contacts.Of(peer).AskedAt >= recently)
            {
                _others.Add(peer);
            }
        }
    }
}
