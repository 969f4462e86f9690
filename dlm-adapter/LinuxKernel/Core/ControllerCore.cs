using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// Keeps one member in a group for each lock space that this node's kernel uses. The kernel holds the locks, so a member
/// outlasts the process: it is adopted after a restart, and leaves only when the kernel has released the lock space.
/// </summary>
internal sealed class ControllerCore
{
    private static readonly TimeSpan s_adoptionPause = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<string, Space> _spaces = new(StringComparer.Ordinal);
    private readonly List<Effect> _effects = [];
    private readonly uint _self;
    private readonly string _address;
    private readonly TimeSpan _joinTimeout;
    private readonly ControllerMutation _mutation;
    private readonly CommsTable _comms;
    private readonly KernelEvents _events;
    private readonly Withdrawals _withdrawals;
    private readonly Generations _generations;
    private readonly Closing _closing;

    public ControllerCore(NodeId self, string address, TimeSpan joinTimeout, ControllerMutation mutation = default)
    {
        (_self, _address, _joinTimeout, _mutation) = (self.Value, address, joinTimeout, mutation);
        _comms = new CommsTable(_spaces.Values, _effects);
        _closing = new Closing(_spaces.Values, _comms);
        _events = new KernelEvents(joinTimeout, _effects, mutation);
        _withdrawals = new Withdrawals(_comms, _effects, mutation);
        _generations = new Generations(_self, _comms, _withdrawals, _effects, mutation);
    }

    public IEnumerable<Space> Spaces => _spaces.Values;

    /// <summary>The process is about to exit: events are answered at once, and no lock space is started.</summary>
    public bool IsStopping { get; set; }

    /// <summary>No caller waits in the kernel, and no member is left to take out.</summary>
    public bool IsSettled =>
        !_spaces.Values.Any(space =>
            space.Use is KernelUse.Joining or KernelUse.Releasing || space.Stage == GroupStage.Joining || space.IsAbandoned);

    /// <summary>Whether the shell should look for <see cref="Input.Lingers"/>.</summary>
    public bool MayLinger(MonotonicTime now) => _closing.IsOverdue(now);

    /// <summary>The first step. The record and the kernel must have been through the takeover.</summary>
    public IReadOnlyList<Effect> Start(MonotonicTime now, ControllerRecord record, KernelSurvey found)
    {
        _withdrawals.HasReleaseRecover = found.HasReleaseRecover;
        foreach (uint node in found.Comms.Where(node => node != _self))
        {
            _comms.Restore(Peer.Recorded(node, record.Comms));
        }

        foreach (SpaceRecord recorded in record.Spaces)
        {
            Restore(recorded, found.Find(recorded.Name), now);
        }

        foreach (FoundSpace waiting in found.Spaces.Where(space => !space.HasId))
        {
            Take(new Input.Online(waiting.Name, waiting.Gfs2 != Gfs2State.None), now);
        }

        return Finish(now, hasChanged: true);
    }

    /// <summary>Takes an input, or with null only the time.</summary>
    public IReadOnlyList<Effect> Step(MonotonicTime now, Input? input)
    {
        if (input is not null)
        {
            Take(input, now);
        }

        return Finish(now, hasChanged: input is not null);
    }

    private void Restore(SpaceRecord recorded, FoundSpace? found, MonotonicTime now)
    {
        Space space = Add(recorded.Name);
        space.HasMember = true;
        space.LeaveValue = recorded.LeaveValue;
        if (found is not { HasId: true })
        {
            _withdrawals.Vanished(space, recorded.Use);
            _effects.Add(new KernelEffect.RemoveSpace(space.Name));
            _events.Abandon(space);
            return;
        }

        Invariant.Check(recorded.Use != KernelUse.Answering, "the takeover has finished a mount's answer");
        (space.Use, space.IsAnsweredAhead, space.AnswerBy) = (recorded.Use, recorded.IsAnsweredAhead, now + _joinTimeout);
        space.IsGfs2 = found.Gfs2 != Gfs2State.None;
        foreach (Peer peer in recorded.Withdrawn ?? [])
        {
            space.Withdrawn.Add(peer.Node, peer);
        }

        foreach (uint node in found.Nodes)
        {
            space.Nodes.Add(node, Peer.Recorded(node, recorded.Nodes));
        }

        if (recorded.Use == KernelUse.Releasing)
        {
            _events.Offline(space, recorded.LeaveValue, now);
        }
        else if (recorded.Use is KernelUse.Released or KernelUse.None)
        {
            _events.End(space, KernelUse.Released);
        }

        if (Mutants.IsOn(_mutation, ControllerMutation.ProcessExitAsEvidence))
        {
            _events.Abandon(space);
        }
    }

    private void Take(Input input, MonotonicTime now)
    {
        Space space = _spaces.GetValueOrDefault(input.Space) ?? Add(input.Space);
        switch (input)
        {
            // An event from just before the survey is reported twice, perhaps only after the mount has been answered.
            case Input.Online online when space.Use is not (KernelUse.Joining or KernelUse.Mounted):
                space.IsGfs2 = online.IsGfs2;
                Online(space, now);
                break;
            case Input.Offline offline:
                _events.Offline(space, offline.LeaveValue, now);
                break;
            case Input.Removed:
                _withdrawals.Vanished(space, space.Use);
                _events.End(space, KernelUse.None);
                break;
            case Input.Lingers wait:
                _closing.End(wait, now);
                break;
            case Input.PeersReached:
                _events.PeersReached(space);
                break;
            case Input.PeersStopped:
                space.HasRunningPeers = false;
                break;
            case Input.Joined joined:
                Joined(space, joined);
                break;
            case Input.Refused refused:
                Refused(space, refused.Reason, now);
                break;
            case Input.Changed changed when space.Stage == GroupStage.In:
                Changed(space, changed.Change, now);
                break;
            case Input.Left:
                space.LeftAt = now;
                DropMember(space);
                break;
            case Input.MemberFound when space is { Stage: GroupStage.Out, HasMember: false }:
                (space.HasMember, space.LeaveValue) = (true, _withdrawals.OfFoundMember(space));
                _events.Abandon(space);
                space.AdoptAt = now + s_adoptionPause;
                break;
        }
    }

    private void Online(Space space, MonotonicTime now)
    {
        // The kernel has no connections then. A mount that was refused in its recovery leaves stale counts in the entries.
        bool isFirst = _spaces.Values.All(other => other == space || other.Use is KernelUse.None or KernelUse.Released);
        _events.Online(space, now);
        if (isFirst)
        {
            _comms.Clear();
        }

        if (SpaceNames.Problem(space.Name, _spaces.Values.Where(IsMounted).Select(other => other.Name)) is { } problem)
        {
            _events.Refuse(space, MountError.Invalid, problem);
        }
    }

    private void Joined(Space space, Input.Joined joined)
    {
        // A join is never cancelled, so it may outlast its mount. The next mount can use it, as nothing was started with it.
        bool isLate = space.Stage == GroupStage.Joining && space.Use != KernelUse.Joining;
        (space.Stage, space.HasMember, space.Member, space.Refusal) = (GroupStage.In, true, joined.Member, null);
        if (isLate)
        {
            _events.Abandon(space);
        }
    }

    private void Refused(Space space, string reason, MonotonicTime now)
    {
        if (IsMounted(space))
        {
            // It stays stopped. A new member would bring locks into the group that the others have already given away.
            (space.Stage, space.Refusal, space.AdoptAt) = (GroupStage.Out, reason, now + s_adoptionPause);
            return;
        }

        bool isForMount = space is { Use: KernelUse.Joining, IsAbandoned: false };
        if (!space.IsAbandoned)
        {
            _effects.Add(new Effect.Close(space.Name));
        }

        DropMember(space);
        if (isForMount)
        {
            _events.Refuse(space, MountError.Refused, reason);
        }
    }

    private void Changed(Space space, GroupChange change, MonotonicTime now)
    {
        switch (change)
        {
            case GroupChange.Stopped stopped:
                _generations.Stopped(space, stopped, now);
                break;
            case GroupChange.Started started when Withdrawals.IsBackTooSoon(space, _self, started):
                _events.Refuse(space, MountError.Refused, "the other nodes have yet to recover its last use here; mount again");
                break;
            case GroupChange.Started started:
                if (_generations.Started(space, started, now) is { } problem && space.Use == KernelUse.Joining)
                {
                    _events.Refuse(space, MountError.Invalid, problem);
                }
                else
                {
                    _effects.Add(new Effect.Acknowledge(space.Name, started.Generation));
                }

                break;
            case GroupChange.Ready ready when space.Configured == ready.Generation:
                space.IsReady = true;
                break;
            case GroupChange.Ended:
                // The member may still be there, as when only events were missed. An adoption finds out.
                space.Stop(_effects);
                space.Stage = GroupStage.Out;
                break;
        }
    }

    private Effect[] Finish(MonotonicTime now, bool hasChanged)
    {
        foreach (Space space in _spaces.Values.ToArray())
        {
            if (IsStopping)
            {
                _events.AnswerNow(space);
            }
            else
            {
                _generations.Advance(space, now);
            }

            _events.Advance(space, now);
            Request(space, now);
        }

        _closing.Advance(now);
        Effect[] all = [.. InOrder(hasChanged)];
        _effects.Clear();
        return all;
    }

    // The kernel, then the record, then the cluster: see ControllerRecord. Only a mount's success is recorded ahead.
    private IEnumerable<Effect> InOrder(bool hasChanged)
    {
        foreach (KernelEffect write in _effects.OfType<KernelEffect>())
        {
            if (write is KernelEffect.Answer answer && _spaces.TryGetValue(answer.Space, out Space? space) && IsMounted(space))
            {
                yield return new Effect.Save(ToRecord().With(space.ToRecord() with { Use = KernelUse.Answering }));
            }

            hasChanged = true;
            yield return write;
        }

        if (hasChanged)
        {
            yield return new Effect.Save(ToRecord());
        }

        foreach (Effect request in _effects.Where(effect => effect is not KernelEffect))
        {
            yield return request;
        }
    }

    private void Request(Space space, MonotonicTime now)
    {
        switch (space)
        {
            case { Stage: GroupStage.In, IsAbandoned: true }:
                space.Stage = GroupStage.Leaving;
                _withdrawals.Leaving(space);
                _effects.Add(new Effect.Leave(space.Name, space.LeaveValue));
                break;
            case { Stage: GroupStage.Out, HasMember: true } when now >= space.AdoptAt:
                space.Stage = GroupStage.Adopting;
                _effects.Add(new Effect.Adopt(space.Name, !space.IsAbandoned));
                break;
            case { Stage: GroupStage.Out, HasMember: false, Use: KernelUse.Joining }:
                Join(space);
                break;
            case { Stage: GroupStage.Out, HasMember: false, Use: KernelUse.None }:
                _spaces.Remove(space.Name);
                _effects.Add(new Effect.Forget(space.Name));
                break;
        }
    }

    // While the kernel has a lock space of an ended incarnation, it keeps connections that the other nodes have dropped.
    private void Join(Space space)
    {
        if (_spaces.Values.FirstOrDefault(other => IsMounted(other) && other.Refusal is not null) is { } lost)
        {
            string reason = $"this node has lost its membership of {lost.Name} ({lost.Refusal}); unmount that or reboot";
            _events.Refuse(space, MountError.Refused, reason);
        }
        else if (_spaces.Values.Where(IsMounted).All(other => other.Stage == GroupStage.In))
        {
            (space.Stage, space.LeaveValue) = (GroupStage.Joining, 0);
            _withdrawals.Joining(space);
            _effects.Add(new Effect.Join(space.Name));
        }
    }

    private static bool IsMounted(Space space) => space.Use == KernelUse.Mounted;

    private static void DropMember(Space space) =>
        (space.Stage, space.HasMember, space.IsAbandoned, space.Refusal) = (GroupStage.Out, false, false, null);

    private Space Add(string name) => _spaces[name] = new Space(name);

    private ControllerRecord ToRecord() =>
        new(_address, [.. _comms.Entries], [.. _spaces.Values.Select(space => space.ToRecord())]);
}
