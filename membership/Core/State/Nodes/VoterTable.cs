using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The committed voters and their votes.</summary>
internal sealed class VoterTable(StateContext context, NodeTable nodes)
{
    public ClusterConfiguration Configuration { get; private set; } = new(nodes.Ids);

    public int VotesTotal => VotesWhere(static _ => true);

    public int VotesNeeded => (VotesTotal / 2) + 1;

    /// <summary>With one vote for each node: what counts before <see cref="FeatureLevels.Membership"/>.</summary>
    public int Majority => (nodes.All.Count / 2) + 1;

    public int VotesOf(NodeId node) => Configuration.VotesOf(node);

    public int VotesWhere(Predicate<NodeId> counts)
    {
        int votes = 0;
        for (int i = 0; i < Configuration.Voters.Length; i++)
        {
            votes += counts(Configuration.Voters[i]) ? Configuration.Votes[i] : 0;
        }

        return votes;
    }

    public void Apply(in LogEntry entry)
    {
        bool isSound = ConfigurationCodec.TryDecode(entry.Payload.Span, out ClusterConfiguration configuration);
        Invariant.Check(isSound, "the engine commits no configuration that it can't read");
        Configuration = configuration;
        if (context.FeatureLevel < FeatureLevels.Membership)
        {
            return;
        }

        // Such an entry carries no wall clock, and people want one: that of the newest event before it.
        context.AtUnixMs = context.Events.Count > 0 ? context.Events[^1].AtUnixMs : 0;
        VotersChangedEvent changed = new();
        SavedVoters form = SavedForms.Of(configuration);
        changed.Voters.AddRange(form.Voters);
        changed.Votes.AddRange(form.Votes);
        changed.Outgoing.AddRange(form.Outgoing);
        changed.OutgoingVotes.AddRange(form.OutgoingVotes);
        changed.Learners.AddRange(form.Learners);
        context.Emit(new ClusterEvent { VotersChanged = changed });
    }

    public SavedVoters? Save() => context.FeatureLevel < FeatureLevels.Membership ? null : SavedForms.Of(Configuration);

    public void Restore(SavedState saved, ClusterConfiguration? configuration)
    {
        Configuration = configuration
            ?? (saved.Voters is null ? new ClusterConfiguration(nodes.Ids) : SavedForms.ToConfiguration(saved.Voters));
    }
}
