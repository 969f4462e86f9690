using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What waits for an operator, and what an operator's word does about it.</content>
public sealed partial class ClusterNode
{
    /// <summary>
    /// On the leader: the nodes, by name, that were not seen since the whole cluster started, where the settings say to wait for all; empty when nobody is waited for. An
    /// operator may say to go on without them (<see cref="AssembleByOperator"/>).
    /// </summary>
    public IReadOnlyList<string> MissingNodes => _waits.MissingNodes;

    /// <summary>
    /// On the leader: the nodes, by name, of which nobody has heard since the cluster was last assembled, and which the settings leave to an operator: to have them
    /// fenced, or to wait.
    /// </summary>
    public IReadOnlyList<string> NodesLeftToAnOperator => _waits.NodesLeftToAnOperator;

    /// <summary>False while <see cref="WaitsToTakePart"/> says why not.</summary>
    public bool TakesPart => Log.FoundingWait is null;

    /// <summary>
    /// Why this node takes no part in the cluster yet, in words: its data folder is empty, and may be that of a voter that has lost it. Empty when it takes part.
    /// </summary>
    public string WaitsToTakePart => Log.FoundingWait switch
    {
        null => "",
        { IsClusterThere: true } => "its data folder is empty, and the cluster already exists: once the node is on the node list, the leader adds it as a new member",
        { Unheard: { Count: > 0 } unheard } => "the cluster has not bootstrapped yet, and waits until all initial members report an empty data folder: nothing heard from "
            + string.Join(", ", unheard.Select(id => State.FindNode(id)?.Name ?? id.ToString())),
        _ => "the cluster is about to bootstrap",
    };

    /// <summary>The newest schedule that this node keeps as one of two voters; null if it keeps none.</summary>
    public TurnSchedule? AgreedTurns =>
        !Partner.IsNone && _turns.AreKept && _turns.With(Partner).Bindings is [.., var newest] ? newest.Schedule : null;

    /// <summary>The voters, by name, whose data folders are empty (known to the leader) or rolled back.</summary>
    public IReadOnlyList<string> VotersWithoutLog =>
    [
        .. State.Voters.Where(id => Log.HasLostLog(id) || Log.RolledBack.Contains(id))
            .Select(id => State.FindNode(id)?.Name ?? id.ToString()),
    ];

    /// <summary>
    /// How long a node that is up may be silent, and why (L5). Only the leader knows of the graces after a start or a loss of
    /// quorum, and of flapping; other nodes report what follows from the replicated state.
    /// </summary>
    public SilenceAllowance AllowanceOf(NodeRecord node) => _detector.AllowanceOf(node);

    /// <summary>In two-node mode: what this node waits for to go on without its silent peer, in words; empty while it has quorum.</summary>
    public string StandoffState(MonotonicTime now) => _standoff.Describe(now, LocalIncarnation);

    /// <summary>In two-node mode without quorum: the peer's name, if <see cref="ConfirmPeer"/> is a way out. Otherwise null.</summary>
    public string? ConfirmablePeer(MonotonicTime now) => _standoff.Confirmable(LocalIncarnation, now)?.Name;

    /// <summary>In two-node mode: the peer while it is silent. Otherwise null.</summary>
    public SilentPeer? SilentPeer(MonotonicTime now) => _standoff.Awaited(now, LocalIncarnation);

    /// <summary>In two-node mode without quorum: the newest attempts on the silent peer, which the ledger can't hold yet.</summary>
    public IReadOnlyList<PairAttempt> UnrecordedAttempts => _standoff.Attempts;

    /// <summary>
    /// In two-node mode: takes a human's word that the silent peer is stopped, upon which this node goes on alone. Without quorum the word can't be committed first; it
    /// counts once the intent is on disk, and is committed, as evidence, when this node goes on.
    /// </summary>
    /// <param name="node">The peer.</param>
    /// <param name="life">The life that the word is about.</param>
    /// <param name="who">Who gives it.</param>
    /// <param name="note">How that person knows.</param>
    /// <param name="now">The time.</param>
    /// <param name="isDry">Only says what the answer would be: the word is not taken.</param>
    /// <returns>
    /// Null when this node is in no standoff with that one (then <see cref="FenceConfirm"/> is the way); empty when the word was taken; otherwise why it was not, and what to do.
    /// </returns>
    public string? ConfirmPeer(NodeId node, Incarnation life, string who, string note, MonotonicTime now, bool isDry = false)
    {
        Begin(now);
        string? answer =
            _standoff.Confirm(node, life, new HumanWord(who, note), LocalIncarnation, now, Effects.FenceCancels, isDry);
        Advance(now);
        return answer;
    }

    /// <summary>The command with which an operator says to go on without the nodes that were not seen; to be submitted by the leader, be its node a member yet or not.</summary>
    public Command AssembleByOperator(string who) => _assembly.ByOperator(who);
}
