using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// What a leader remembers of each member during its tenure: when it last heard it, when it last prolonged its lease, and whom it has proposed to
/// declare down.
/// </summary>
internal sealed class Contacts
{
    private readonly NodeMap<Contact> _contacts = new();
    private readonly NodeMap<(Incarnation Life, MonotonicTime At)> _heard = new();
    private readonly NodeMap<MonotonicTime> _begun = new();
    private readonly NodeMap<(Incarnation Life, MonotonicTime At)> _vouched = new();

    public Contact Of(NodeId node)
    {
        if (!_contacts.TryGetValue(node, out Contact? contact))
        {
            contact = new Contact();
            _contacts.Add(node, contact);
        }

        return contact;
    }

    /// <summary>A new tenure begins: nothing that was believed in an earlier one counts.</summary>
    public void Reset() => _contacts.Clear();

    /// <summary>A new life of a node begins now: what was believed of the former one does not count.</summary>
    public void Renew(NodeId node, MonotonicTime now)
    {
        _contacts[node] = new Contact { LastHeard = now };
        _begun[node] = now;
    }

    /// <summary>When this process learnt of the newest life of a node, across tenures.</summary>
    public MonotonicTime BegunAt(NodeId node) => _begun.TryGetValue(node, out MonotonicTime at) ? at : MonotonicTime.DistantPast;

    /// <summary>Remembers, across tenures, that this process has heard this life of a node now.</summary>
    public void MarkHeard(NodeId node, Incarnation incarnation, MonotonicTime now) => _heard[node] = (incarnation, now);

    /// <summary>When this process last heard this life of a node, as leader or from it as leader; null when never.</summary>
    public MonotonicTime? HeardAt(NodeId node, Incarnation incarnation) =>
        _heard.TryGetValue(node, out (Incarnation Life, MonotonicTime At) heard) && heard.Life == incarnation ? heard.At : null;

    /// <summary>
    /// A leader that this process hears says, in an entry of the term that it leads, that it has heard this life of a node in that term.
    /// </summary>
    public void Vouch(NodeId node, Incarnation incarnation, MonotonicTime now) => _vouched[node] = (incarnation, now);

    /// <summary>
    /// When this incarnation was last known to have spoken, to this process or to a leader that this process heard; null for
    /// never. The leader of a term is one process that ran from hearing the node to being heard here, so the cluster was not
    /// wholly down in between, and the node is not merely slow to start. As it asked for a lease, it has read its own join too.
    /// </summary>
    public MonotonicTime? SpokeAt(NodeId node, Incarnation incarnation) =>
        _vouched.TryGetValue(node, out (Incarnation Life, MonotonicTime At) vouched) && vouched.Life == incarnation
            ? MonotonicTime.Max(vouched.At, HeardAt(node, incarnation) ?? vouched.At)
            : HeardAt(node, incarnation);

    /// <summary>
    /// This process was stalled: the silence it sees may be its own. Everybody counts as just heard, and answers of probes are void; what was
    /// granted, and whom it has condemned, stays.
    /// </summary>
    public void Forgive(MonotonicTime now)
    {
        foreach (Contact contact in _contacts.Values)
        {
            contact.LastHeard = MonotonicTime.Max(contact.LastHeard, now);
            contact.ReachedByOthers = MonotonicTime.DistantPast;
        }
    }

    internal sealed class Contact
    {
        /// <summary>When the node's present life last asked for its lease.</summary>
        public MonotonicTime LastHeard { get; set; } = MonotonicTime.DistantPast;

        /// <summary>When the request arrived on which the lease was last granted: the lease began before.</summary>
        public MonotonicTime LastGrant { get; set; } = MonotonicTime.DistantPast;

        /// <summary>When everything that was granted is over for certain, each grant with the length that it had.</summary>
        public MonotonicTime LeaseOver { get; set; } = MonotonicTime.DistantPast;

        /// <summary>When another member last said that it reached the node.</summary>
        public MonotonicTime ReachedByOthers { get; set; } = MonotonicTime.DistantPast;

        /// <summary>The member that said so.</summary>
        public NodeId ReachedBy { get; set; }

        /// <summary>How often <see cref="Membership.Witnesses"/> were chosen for the node.</summary>
        public long Probes { get; set; }

        /// <summary>The members without a vote that are asked about it until <see cref="WitnessesUntil"/>.</summary>
        public (NodeId First, NodeId Second) Witnesses { get; set; }

        public MonotonicTime WitnessesUntil { get; set; } = MonotonicTime.DistantPast;

        /// <summary>For how long other members have reached the node since its last request.</summary>
        public TimeSpan ReachedIndirectlyFor { get; set; }

        public MonotonicTime ProbeAgainAt { get; set; } = MonotonicTime.DistantPast;

        /// <summary>The life whose end this leader has proposed: it grants it nothing more.</summary>
        public Incarnation Condemned { get; set; }

        public Proposal? Verdict { get; set; }

        /// <summary>The newest announcement of a restart, by log index, and when this leader first saw it.</summary>
        public (ulong Index, MonotonicTime SeenAt) Restart { get; set; }

        /// <summary>Like <see cref="LastHeard"/>, but moved by nothing else than a request.</summary>
        public MonotonicTime AskedAt { get; private set; } = MonotonicTime.DistantPast;

        /// <summary>Its last sign of life: a request, an answer to another member, or see <see cref="CatchUpWatch"/>.</summary>
        public MonotonicTime AliveAt { get; set; } = MonotonicTime.DistantPast;

        /// <summary>What the node gave as the cause of a silence that is not recorded yet.</summary>
        public SilenceCause Cause { get; set; }

        /// <summary>How often a daemon has tried to resume the incarnation since its last request.</summary>
        public int Resumptions { get; set; }

        public SuspicionReporter? Reporter { get; set; }

        public void Asked(SilenceCause cause, MonotonicTime now)
        {
            (LastHeard, AskedAt, AliveAt, Cause) = (now, now, now, cause == SilenceCause.Unknown ? Cause : cause);
            (ReachedIndirectlyFor, Resumptions) = (TimeSpan.Zero, 0);
        }
    }
}
