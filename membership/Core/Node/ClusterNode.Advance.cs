using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What follows from an input: applying what is committed, and this node's duties.</content>
public sealed partial class ClusterNode
{
    /// <summary>Does what follows from an input: takes over the engine's effects, applies what is committed, does this node's duties.</summary>
    private void Advance(MonotonicTime now)
    {
        IsCalm = false;
        Drain(now);
        ReplicatedLogStatus status = Log.Status;
        _advanced = (now, status.Term, status.Leader);
        if (status.IsLeader && _leading != status.Term)
        {
            _leading = status.Term;
            foreach (IDuty duty in _duties)
            {
                duty.TenureBegan();
            }
        }

        bool isToBeFenced = _isMember && State.OpenOperation(_options.Self, Incarnation) is not null;
        if (status.IsLeader && status.BarrierCommitted && isToBeFenced && !Log.Configuration.HasMajorityInAnyHalf(_options.Self) && _supervisor.HasSuccessor(now))
        {
            // An operator asked for it: only another leader can declare it down and see to that. One whose vote is the majority by itself would be elected again at once and for
            // ever, before anybody else could catch up; while it is, it can't be fenced, and it leads on so that its vote can be made to count less. And where all are to be fenced
            // this leader begins with the others.
            Log.Abdicate(now);
        }

        foreach (IDuty duty in _duties)
        {
            duty.Tick(this, now);
        }

        Drain(now);
        _compactor.Tick(now, Effects);
        Drain(now);
        _reads.Finish(State.AppliedIndex, Effects.Reads);
        NoticePeers();
        StorePoint(now);
        bool isSilent = _standoff.KeepsSilent(now);
        if (isSilent || _standoff.IsPastRecall)
        {
            Effects.Messages.RemoveAll(isSilent ? static _ => true : static message => message is not Ping);
            Effects.RaftMessages.Clear();
            Effects.StallMessages.Clear();
        }
    }

    /// <summary>A node that hears a leader but gets no lease from it (it is to be fenced) is not without quorum.</summary>
    private bool KnowsOfQuorum(MonotonicTime now)
    {
        ReplicatedLogStatus status = Log.Status;
        return status.IsLeader ? now < status.ConfirmedUntil : now < LeaseDeadline || !status.Leader.IsNone;
    }

    private void NoticePeers()
    {
        if (_peersTold != State.PeersVersion)
        {
            _peersTold = State.PeersVersion;
            Effects.PeersChanged = true;
            if (State.IsRemoved(_options.Self))
            {
                Effects.JoinRefused = $"node {_options.Self.Value} was removed from the cluster, and its number is never used again; "
                    + "to bring this machine back, add it as a new node with an empty data folder";
            }
        }
    }

    private void Drain(MonotonicTime now)
    {
        Log.Flush(now);
        LogEffects effects = Log.Effects;
        while (!effects.IsEmpty)
        {
            if (effects.Writes.Count > 0)
            {
                _stalls.Disk.Written(effects.Writes[^1].Ticket, now);
            }

            if (_stalls.IsStandingBack(now))
            {
                effects.Messages.RemoveAll(static message => message.Kind == RaftMessageKind.PreVoteRequest);
            }

            Effects.Writes.AddRange(effects.Writes);
            Effects.RaftMessages.AddRange(effects.Messages);
            Effects.SnapshotSaves.AddRange(effects.SnapshotSaves);
            if (effects.Restored is { } snapshot)
            {
                Restore(snapshot, now);
            }

            foreach (LogEntry entry in effects.Committed)
            {
                Apply(entry, now);
                _maintenance.Applied(entry.Term);
            }

            foreach (ReadResult read in effects.Reads)
            {
                _assemblyNews.Take(read);
                _maintenance.Take(read);
                _reads.Take(read);
            }

            effects.Clear();
        }
    }

    private void Apply(in LogEntry entry, MonotonicTime now)
    {
        _compactor.Applied(entry);
        int told = Effects.Events.Count;
        if (State.Apply(entry, Effects.Events) is not { } applied)
        {
            return;
        }

        _formerLeases.Applied(now);
        _lateUnfencing.Applied(Effects.Events, told, now);
        bool isCurrent = _isMember || (Log.Status is { IsLeader: true } status && status.Term == entry.Term);
        _lateSwitchOffs.Applied(Effects.Events, told, now, isCurrent ? null : _dutyLog.WallClockMs);
        NoticeOwnLife();
        (Command command, CommandOutcome outcome) = applied;
        _rules.Applied(command, outcome);
        _catchUps.Applied(command, outcome, entry, now);
        if (outcome.Accepted && command.FenceAttemptStart is { IntentWasLocal: false })
        {
            FenceAttemptStart start = command.FenceAttemptStart;
            _orders.Committed(new OperationId(start.Operation), start.Attempt, Incarnation, now);
            _evidence.Committed(start);
        }
        else if (outcome.Id == entry.Index.Value && (command.NodeJoin?.Node ?? command.NodeDown?.Node) is { } joined)
        {
            _contacts.Renew(new NodeId(joined), now);
        }
        else if (outcome.Accepted && command.KindCase == Command.KindOneofCase.ClusterAssemble)
        {
            _assemblyNews.Applied(command.ClusterAssemble, entry.Term, now);
        }

        if (command.Proposer == _options.Self.Value && command.Request != 0)
        {
            if (_requests.IsOfThisProcess(command.Request))
            {
                _assemblyNews.LeaderAnswered(entry.Term);
            }

            Finish(command.Request, outcome, now);
        }
    }

    /// <summary>A request of this node is decided.</summary>
    private void Finish(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        foreach (IDuty duty in _duties)
        {
            duty.Answered(request, outcome, now);
        }

        (bool found, bool isInternal) = _requests.Complete(request);
        if (found && !isInternal)
        {
            Effects.Outcomes.Add((request, outcome));
        }
    }

    private void NoticeOwnLife()
    {
        NodeRecord? own = Own;
        bool isMine = own is not null && own.Nonce == _joiner.Nonce;
        bool isMember = isMine && own!.State == NodeLifeState.Up;
        if (isMember == _isMember)
        {
            return;
        }

        _isMember = isMember;
        _holder.Reset();
        _resumer.MembershipChanged(isMember);
        if (!isMember)
        {
            _hasLeft = isMine && own!.State == NodeLifeState.Left;
            Effects.IncarnationEnded = _hasLeft ? "this node left the cluster"
                : isMine ? $"this node was declared down: {own!.DownReason}"
                : own is null ? "this node was removed from the cluster"
                : $"this node has joined again, as incarnation {own.Incarnation.Value}";
            _joiner.BeginNewLife();
        }
    }

    private ulong SubmitInternal(Command command) => _requests.Add(command, isInternal: true);
}
