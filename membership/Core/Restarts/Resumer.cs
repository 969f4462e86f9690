using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Takes over the incarnation that an earlier daemon ran on this boot (<see cref="MembershipOptions.Resumes"/>). Until the log
/// has decided, the node is no member and has no lease, and its local members keep what they hold.
/// </summary>
internal sealed class Resumer(
    MembershipOptions options, ClusterState state, DutyLog log, MonotonicTime start, Joiner joiner) : IDuty
{
    private ulong _request;
    private string? _refusal;

    /// <summary>The incarnation that is not decided yet; <see cref="Incarnation.None"/> otherwise.</summary>
    public Incarnation Pending { get; private set; } = options.Resumes;

    /// <summary>
    /// A moment in the past until the resumed incarnation ends, then <see cref="MonotonicTime.DistantPast"/>. The incarnation had
    /// a lease before this process, so a watchdog must not take it for one that can hold nothing.
    /// </summary>
    public MonotonicTime FormerLease { get; private set; } =
        options.Resumes == Incarnation.None ? MonotonicTime.DistantPast : start;

    /// <summary>This process has become a member, or has ceased to be one.</summary>
    public void MembershipChanged(bool isMember)
    {
        Pending = Incarnation.None;
        FormerLease = isMember ? FormerLease : MonotonicTime.DistantPast;
    }

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        if (request == _request)
        {
            _request = 0;

            // After a stale one the state shows the present count of resumptions.
            _refusal = outcome.Code == OutcomeCode.Stale ? null
                : outcome.Accepted ? "the incarnation has ended"
                : outcome.Detail;
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (Pending == Incarnation.None)
        {
            return;
        }

        // The state may be behind, so only what no later entry can undo is a reason to give up unasked.
        NodeRecord? own = state.FindNode(options.Self);
        bool hasEnded = state.IsRemoved(options.Self)
            || own?.Incarnation.Value > Pending.Value
            || (own?.Incarnation == Pending && own.State != NodeLifeState.Up);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.ResumeAfterDown))
        {
            hasEnded = false;
        }

        if ((hasEnded ? "the node was declared down meanwhile" : _refusal) is { } refusal)
        {
            MembershipChanged(isMember: false);
            host.Effects.IncarnationEnded = $"the daemon was restarted, and could not resume its incarnation: {refusal}";
            joiner.BeginNewLife();
            return;
        }

        if (_request == 0 && !log.Status.Leader.IsNone)
        {
            NodeResume resume = new()
            {
                Node = options.Self.Value,
                Incarnation = Pending.Value,
                Resumptions = own?.Incarnation == Pending ? own.Resumptions : 0,
                Nonce = joiner.Nonce,
                BootId = options.BootId,
                ApiUrl = options.ApiUrl,
                FeatureLevel = options.FeatureLevel,
            };
            _request = host.Submit(new Command { NodeResume = resume });
        }
    }
}
