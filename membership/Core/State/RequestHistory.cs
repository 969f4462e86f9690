using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// The outcomes of each proposer's newest requests, so that a request that was sent twice (its first sending seemed lost) has its effect once.
/// </summary>
/// <remarks>
/// A process numbers its requests from a random 64-bit number on, so the upper half of a number tells the lives of a node's process apart. (A
/// life whose numbers run over into the next upper half goes on as another session; only requests further apart than the whole history
/// would notice.)
/// </remarks>
internal sealed class RequestHistory
{
    private const int LivesOfBefore = 16;
    private const int Lives = 3;

    // Outcomes as they stand in a saved state: they never change, and there are many.
    private readonly DuplicateFilter<byte[]> _filter = new() { SessionsPerNode = LivesOfBefore };

    /// <summary>Whether only a few lives of each node's process are remembered; see <see cref="FeatureLevels.Bounds"/>. With many they are most of what is saved in a cluster that is old.</summary>
    public bool IsShort
    {
        get;
        set
        {
            field = value;
            _filter.SessionsPerNode = value ? Lives : LivesOfBefore;
        }
    }

    public ProposalVerdict Judge(NodeId proposer, ulong request, out CommandOutcome? outcome)
    {
        ProposalVerdict verdict = _filter.Judge(SessionOf(proposer, request), request, out byte[]? saved);
        outcome = saved is null ? null : SavedForms.ToOutcome(SavedProposer.Parser.ParseFrom(saved).Outcomes[0]);
        return verdict;
    }

    public void Remember(NodeId proposer, ulong request, CommandOutcome outcome) => Remember(proposer, SavedForms.Of(request, outcome));

    /// <summary>The elements of <see cref="SavedState.Proposers"/>, in pieces.</summary>
    public List<byte[]> Save()
    {
        List<byte[]> pieces = [];
        foreach (NodeId node in _filter.Nodes)
        {
            int head = pieces.Count;
            pieces.Add([]);
            pieces.Add(new SavedProposer { Node = node.Value }.ToByteArray());
            pieces.AddRange(_filter.OutcomesOf(node));
            int length = pieces.Skip(head).Sum(piece => piece.Length);
            pieces[head] = SavedElement.Head(SavedState.ProposersFieldNumber, length);
        }

        return pieces;
    }

    public void Restore(SavedState saved)
    {
        _filter.Clear();
        foreach (SavedProposer proposer in saved.Proposers)
        {
            foreach (SavedOutcome outcome in proposer.Outcomes)
            {
                Remember(new NodeId(proposer.Node), outcome);
            }
        }
    }

    private void Remember(NodeId proposer, SavedOutcome outcome) =>
        _filter.Remember(SessionOf(proposer, outcome.Request), outcome.Request, SavedElement.Of(SavedProposer.OutcomesFieldNumber, outcome));

    private static ProposalSession SessionOf(NodeId proposer, ulong request) => new(proposer, request >> 32);
}
