using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Passes on what leaders say in the log about who is there, if the cluster has not been wholly down since they said it.
/// </summary>
/// <remarks>
/// That is known if the leader of the entry's term ran after this process started. To hear from it is not enough, because a
/// message can outlive its sender. The proof is a request of this process that stands before the entry, or in the same term.
/// A node that can't ask to join makes no request, so for an operator's decision the answer to a read serves as well.
/// </remarks>
internal sealed class AssemblyNews(ClusterState state, DutyLog log, ReadBarriers reads, Contacts contacts, Assembly assembly)
{
    private readonly List<ClusterAssemble> _unproven = [];
    private Term _term;
    private bool _isProven;
    private ulong? _read;
    private MonotonicTime _appliedAt;

    public void Applied(ClusterAssemble assemble, Term term, MonotonicTime now)
    {
        ReplicatedLogStatus status = log.Status;
        if (term != status.Term || status.Leader.IsNone)
        {
            return;
        }

        _appliedAt = now;
        if (_isProven || status.IsLeader)
        {
            Heed(assemble);
            return;
        }

        Enter(term);
        _unproven.Add(assemble);
        if (assemble.Who.Length > 0)
        {
            _read ??= reads.Add();
        }
    }

    /// <summary>The engine has answered a read, which may be another's.</summary>
    public void Take(ReadResult result)
    {
        if (result.Context == _read && !result.IsRefused)
        {
            reads.Forget(result.Context);
            LeaderAnswered(log.Status.Term);
        }
    }

    /// <summary>The leader of a term has decided a request of this process; no term if that is not known.</summary>
    public void LeaderAnswered(Term term = default)
    {
        _isProven = true;
        Enter(term);
        _unproven.ForEach(Heed);
        _unproven.Clear();
    }

    private void Enter(Term term)
    {
        if (term != _term)
        {
            _term = term;
            _unproven.Clear();
        }
    }

    /// <summary>
    /// A leader names the incarnations that it has heard in its term. An operator names none that was heard; a decision that
    /// names none at all holds as long as a process runs that heard it.
    /// </summary>
    private void Heed(ClusterAssemble assemble)
    {
        if (assemble.Who.Length > 0)
        {
            if (assemble.Incarnations.Count == 0)
            {
                assembly.GoOn(assemble.Who);
            }

            return;
        }

        foreach (NodeRecord node in state.Nodes)
        {
            if (node.State == NodeLifeState.Up && assemble.Incarnations.Contains(node.Incarnation.Value))
            {
                contacts.Vouch(node.Id, node.Incarnation, _appliedAt);
            }
        }
    }
}
