using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Carries planned work out on a copy of the state: the operator's commands, those of the nodes that follow from them, and the
/// changes of voters that the leader then makes. Each method returns why the state refuses, or null.
/// </summary>
/// <param name="image">The state before the work.</param>
/// <param name="quorum">The settings in force.</param>
public sealed class PlannedState(StateImage image, QuorumPolicy quorum)
{
    private const string Who = "forecast";
    private const int MaxVoterChanges = 16;

    private QuorumPolicy _quorum = quorum;

    /// <summary>The state after the work so far.</summary>
    public ClusterState State { get; } = image.ToState();

    /// <summary>Drains a node, until it is in no group.</summary>
    public string? Drain(NodeId node) =>
        Try(new Command { NodeConfigure = new() { Node = node.Value, Who = Who, Draining = true } })
        ?? LeaveGroups(node) ?? Settle();

    /// <summary>Stops a member that stays off. Unlike one that leaves, it hands no vote over.</summary>
    public string? SwitchOff(NodeRecord member) =>
        LeaveGroups(member.Id)
        ?? Try(new Command { NodeLeave = new() { Node = member.Id.Value, Incarnation = member.Incarnation.Value } }) ?? Settle();

    /// <summary>Puts a node into maintenance.</summary>
    public string? Maintain(NodeId node) =>
        Try(new Command { NodeConfigure = new() { Node = node.Value, Who = Who, Maintenance = true } }) ?? Settle();

    /// <summary>Has a node leave gracefully, if it is a member.</summary>
    public string? Leave(NodeId node)
    {
        string? refusal = State.FindNode(node) is { State: NodeLifeState.Up } member
            ? Try(new Command { NodeLeave = new() { Node = node.Value, Incarnation = member.Incarnation.Value } })
            : null;
        return refusal ?? Settle(leaver: node);
    }

    /// <summary>Removes a node. A member is drained and leaves first.</summary>
    public string? Remove(NodeId node) =>
        (State.FindNode(node) is { State: NodeLifeState.Up } ? Drain(node) : null) ?? Leave(node)
        ?? Try(new Command { NodeRemove = new() { Node = node.Value, Who = Who } }) ?? Settle(leaver: node);

    /// <summary>Applies any other command of an operator.</summary>
    public string? Write(Command command)
    {
        string? refusal = Try(command);
        _quorum = refusal is null && command.SettingsChange is not null ? State.Settings.Values.Quorum : _quorum;
        return refusal ?? Settle();
    }

    private string? LeaveGroups(NodeId node)
    {
        GroupLeave[] leaves =
        [
            .. from each in State.Groups
               from record in each.Members
               where record.Member.Node == node
               select new GroupLeave { Group = each.Name, Member = record.Member.Id.Value, Nonce = record.Nonce },
        ];
        return leaves.Aggregate((string?)null, (first, leave) => first ?? Try(new Command { GroupLeave = leave }));
    }

    private string? Try(Command command) => State.Try(command, 0) is { Accepted: false } outcome ? outcome.Detail : null;

    /// <param name="leaver">A node whose daemon still answers until it has handed its vote over.</param>
    private string? Settle(NodeId leaver = default)
    {
        for (int i = 0; i < MaxVoterChanges && !State.Configuration.IsJoint; i++)
        {
            NodeId leader = State.Voters.FirstOrDefault(IsMember);
            VoterPlan plan =
                new(State, State.Configuration, _quorum, leader, id => id == leaver || IsMember(id), IsMember, _ => false);
            if (plan.Next() is not { } change || plan.VotesAfter(change) is not { Count: > 0 } votes)
            {
                break;
            }

            IEnumerable<NodeId> learners = State.Nodes.Select(node => node.Id).Where(id => !votes.ContainsKey(id));
            State.Restore(State.Save(), State.AppliedIndex, new([.. votes.Keys], learners: [.. learners], votes: votes));
        }

        return null;

        bool IsMember(NodeId id) => State.FindNode(id) is { IsHeard: true };
    }
}
