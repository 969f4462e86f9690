namespace Cluster.Consensus;

/// <summary>The other nodes that take part, by number; on a leader also those that were removed and have yet to learn of it.</summary>
internal sealed class PeerSet(RaftOptions options)
{
    private Peer[] _all = [];

    /// <summary>All of them, in order of their numbers. Replaced as a whole when it changes, so it can be walked meanwhile.</summary>
    public Peer[] All => _all;

    /// <summary>Those that get each entry at once: all but the learners of a large cluster.</summary>
    public Peer[] Unpaced { get; private set; } = [];

    public bool HasPaced => Unpaced.Length < _all.Length;

    /// <summary>The voters among them, and this node's own part.</summary>
    public Electorate Electorate { get; private set; } = new([], []);

    /// <summary>How many of them were removed.</summary>
    public int RemovedCount => _all.Count(peer => peer.RemovedBy is not null);

    /// <summary>True when some of them were removed.</summary>
    public bool HasRemoved { get; private set; }

    /// <summary>The peer with this number, or null.</summary>
    public Peer? Find(NodeId id) => Find(_all, id);

    /// <summary>The peer with this number among others in order of their numbers, or null. There may be thousands of learners.</summary>
    public static Peer? Find(Peer[] sorted, NodeId id)
    {
        int low = 0;
        int high = sorted.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = sorted[middle].Id.CompareTo(id);
            if (order == 0)
            {
                return sorted[middle];
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return null;
    }

    /// <summary>Takes over a configuration. What is known of nodes that stay is kept.</summary>
    /// <param name="configuration">Who takes part from now on.</param>
    /// <param name="removed">Called for nodes that took part until now; true keeps them for a while.</param>
    public void Apply(ClusterConfiguration configuration, Predicate<Peer> removed)
    {
        var peers = new List<Peer>();
        foreach (NodeId id in configuration.Members)
        {
            if (id != options.Self)
            {
                // A node that was removed and comes back may have another disk: it starts from nothing.
                Peer? known = Find(id);
                peers.Add(known is { RemovedBy: null } ? known : new Peer(id, options));
            }
        }

        foreach (Peer peer in _all)
        {
            if (!configuration.IsMember(peer.Id) && removed(peer))
            {
                peers.Add(peer);
            }
        }

        bool isLarge = configuration.Learners.Length > options.MaxUnpacedLearners;
        foreach (Peer peer in peers)
        {
            peer.IsPaced = isLarge && peer.RemovedBy is null && !configuration.IsVoter(peer.Id);
        }

        Replace(peers);
        IEnumerable<Voter> incoming = configuration.Voters.Select(id => Known(id, configuration.VotesOf(id)));
        IEnumerable<Voter> outgoing = configuration.OutgoingVoters.Select(id => Known(id, configuration.OutgoingVotesOf(id)));
        if (Mutants.IsOn(options.Mutations, RaftMutations.CountsLearners))
        {
            incoming = incoming.Concat(configuration.Learners.Select(id => Known(id, 1)));
        }

        if (Mutants.IsOn(options.Mutations, RaftMutations.CountsOneHalf))
        {
            outgoing = [];
        }

        Electorate = new Electorate([.. incoming], [.. outgoing]);
    }

    /// <summary>Adds a node that takes no part.</summary>
    public void Add(Peer peer) => Replace([.. _all, peer]);

    /// <summary>Forgets removed nodes.</summary>
    public void Forget(Predicate<Peer> which)
    {
        if (HasRemoved)
        {
            Replace([.. _all.Where(peer => peer.RemovedBy is null || !which(peer))]);
        }
    }

    private Voter Known(NodeId id, int votes)
    {
        if (Mutants.IsOn(options.Mutations, RaftMutations.CountsHeads))
        {
            votes = 1;
        }

        return new(id == options.Self ? null : Find(id), votes);
    }

    private void Replace(List<Peer> peers)
    {
        peers.Sort((left, right) => left.Id.CompareTo(right.Id));
        _all = [.. peers];
        Unpaced = Array.FindAll(_all, static peer => !peer.IsPaced);
        HasRemoved = RemovedCount > 0;
    }
}
