using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>The real lock core and its codec as a member of one lock space. It shares one CPU with the daemon.</summary>
/// <param name="machine">Its machine. All methods are called during an input of it.</param>
/// <param name="space">The lock space.</param>
/// <param name="granted">Takes the name and the fencing token of each grant.</param>
internal sealed class VirtualLockManager(VirtualMachine machine, string space, Action<string, FencingToken> granted)
{
    private readonly Dictionary<LockId, string> _waiting = [];
    private readonly Dictionary<MemberId, NodeId> _nodes = [];
    private LockSpaceCore? _core;
    private MonotonicTime _lease = MonotonicTime.DistantPast;
    private MonotonicTime _reportAt;

    public string Space => space;

    public int Waiting => _waiting.Count;

    private Command JoinCommand() => new()
    {
        GroupJoin = new()
        {
            Group = space,
            Node = machine.Id,
            Incarnation = machine.Core.Incarnation.Value,
            Endpoint = $"{VirtualMachine.NameOf(machine.Id)}:7300",
            Nonce = machine.Id,
            RequiredEvidence = Evidence.ObservedOff,
            Reports = true,
            TakesInterim = true,
        },
    };

    public void Join() => machine.Submit(JoinCommand(), outcome => _core = outcome.Accepted
        ? new LockSpaceCore(new LockSpaceOptions { Self = new MemberId(outcome.Id) })
        : throw new InvalidOperationException($"a join was refused: {outcome.Detail}"));

    public void Lock(string name) =>
        Step(core => _waiting.Add(core.Request(ResourceName.Create(name), LockMode.EX, LockFlags.None, machine.Now), name));

    public void Follow(ClusterEvent change)
    {
        if (_core is null || change.Index < _core.Self.Value)
        {
            return;
        }

        if (change.GroupStart is { } start && start.Group == space)
        {
            UnfencedMember[] unfenced =
                [.. start.Unfenced.Select(each => new UnfencedMember(Meet(each.Member), new(each.LastGeneration)))];
            Step(core => core.Start(
                new(start.Generation), [.. start.Members.Select(Meet)], [.. start.Departed.Select(Meet)], unfenced, machine.Now));
        }
        else if (change.GroupStop is { } stop && stop.Group == space)
        {
            Step(core => core.Stop(new(stop.Generation), [.. stop.Departed.Select(id => new MemberId(id))], machine.Now));
            Step(core => core.NoteUnfenced([.. stop.Unfenced.Select(id => new MemberId(id))]));
        }
    }

    public void Tick()
    {
        if (_core?.NextTick <= machine.Now || machine.Core.LeaseDeadline > _lease)
        {
            Step(core => core.Tick(machine.Now));
        }

        if (_core is not null && machine.Now >= _reportAt)
        {
            _reportAt = machine.Now + TimeSpan.FromSeconds(1);
            StalledPeers stalled = _core.FindStalledPeers();
            ulong[] unreachable = [.. stalled.Unreachable.Select(peer => peer.Value).Order()];
            ulong[] awaited = [.. stalled.Awaited.Select(peer => peer.Value).Order()];
            machine.Core.MemberReported(new(space, _core.Self, "", true, unreachable, awaited), machine.Now);
        }
    }

    private GroupMember Meet(GroupMemberInfo info)
    {
        _nodes[new(info.Member)] = new(info.Node);
        return new(new(info.Member), info.Slot, new(info.Node), info.NodeName, new(info.Incarnation), info.Endpoint);
    }

    private void Step(Action<LockSpaceCore> input)
    {
        if (_core is not { } core)
        {
            return;
        }

        if (machine.Core.LeaseDeadline > _lease)
        {
            _lease = machine.Core.LeaseDeadline;
            core.SetLease(_lease, machine.Now);
        }

        input(core);

        // As in lockd, a sender that no start has named yet has no address for its acknowledgement.
        foreach (OutgoingMessage outgoing in core.Effects.Messages.Where(outgoing => _nodes.ContainsKey(outgoing.To)))
        {
            machine.Send(_nodes[outgoing.To], LockMessageCodec.Encode(outgoing.Message), isPeriodic: false, (peer, bytes) =>
                peer.Locks!.Step(other => other.Receive(core.Self, LockMessageCodec.Decode(bytes), peer.Now)));
        }

        foreach (LockCompletion completion in core.Effects.Completions)
        {
            if (completion.Status == LockStatus.Granted && _waiting.Remove(completion.Id, out string? name))
            {
                granted(name, completion.Token);
            }
        }

        foreach (Generation generation in core.Effects.Recovered)
        {
            GroupAck ack = new() { Group = space, Generation = generation.Value, Member = core.Self.Value };
            machine.After(TimeSpan.Zero, () => machine.Submit(new Command { GroupAck = ack }, static _ => { }));
        }

        core.Effects.Clear();
    }
}
