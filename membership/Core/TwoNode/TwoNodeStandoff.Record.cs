using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Going on alone, and committing afterwards what was intended and observed.</content>
internal sealed partial class TwoNodeStandoff
{
    private readonly Proposal _proposal = new(log);
    private (NodeLifeState State, bool Running, HoldCause Hold) _proposedAt;

    /// <summary>Whether only this process knows that the peer is stopped.</summary>
    public bool HasUnrecordedEvidence => _phase is Phase.Proven or Phase.Recording;

    private void GoAlone(MonotonicTime now)
    {
        if (IsWordVoid)
        {
            _phase = Phase.Watching;
            _word = null;
        }
        else if (!log.Configuration.IsVoter(_peer) || HasQuorum(now))
        {
            // Alone, if perhaps not committed yet: what is recorded next stands behind it. Or the machine was switched on again and they have met.
            _phase = Phase.Recording;
        }
        else if (MayBeBehind)
        {
            (_phase, _word) = (Phase.Watching, null);
        }
        else if (!pair.TryGoAlone(_peer, now, out _trouble) && _heard.GetValueOrDefault(_peer, MonotonicTime.DistantPast) >= _durableAt)
        {
            // It said something between the intent and its end. If it stays silent from now on another round begins, in which the device answers at once.
            _phase = Phase.Watching;
        }
    }

    /// <summary>Only the attempt that succeeded enters the ledger, so it names the failures before it.</summary>
    private string EarlierFailures() => _attempts.FindAll(each => each.Outcome is { Succeeded: false }) switch
    {
        [{ Outcome: { } only }] => $" An earlier attempt with {only.Device} failed: {only.Detail}",
        [.., { Outcome: { } last }] => $" Earlier attempts failed, the last with {last.Device}: {last.Detail}",
        _ => "",
    };

    /// <summary>Brings into the ledger, step by step, what was intended and observed.</summary>
    private void Record(MonotonicTime now, Incarnation ownLife)
    {
        NodeRecord? node = state.FindNode(_peer);
        FenceOperation? operation = state.OpenOperation(_peer, _life);
        bool isLeft = node is null || node.Incarnation != _life || ownLife == Incarnation.None;
        bool isToBeProven = _word is not null || operation is { Phase: FencePhase.SeekingEvidence };
        if (isLeft || !(node!.State == NodeLifeState.Up || (node.State == NodeLifeState.Down && isToBeProven)))
        {
            // It is recorded. Where a group demands more than what was observed, the cluster's own operation goes on.
            _phase = Phase.Watching;
            _failures = 0;
            _word = null;
            return;
        }

        if (IsWordVoid || Opponent(now) is not null)
        {
            // They met, and have perhaps lost each other again before it could be recorded.
            _phase = Phase.Watching;
            _word = null;
            return;
        }

        FenceAttempt? running = operation?.Running;
        (NodeLifeState State, bool Running, HoldCause Hold) at = (node.State, running is not null, operation?.Hold ?? HoldCause.None);
        if (!grantor.MayGrant(now) || (at == _proposedAt && !_proposal.IsDue(now)))
        {
            return;
        }

        Command command = new();
        if (node.State == NodeLifeState.Up)
        {
            command.NodeDown = new NodeDown
            {
                Node = _peer.Value,
                Incarnation = _life.Value,
                Reason = _word is null
                    ? $"silent, and switched off by {state.FindNode(options.Self)?.Name}, which continues alone"
                    : $"silent, and confirmed stopped by {_word.Who}; {state.FindNode(options.Self)?.Name} continues alone",
                SilentMs = (long)(now - _heard.GetValueOrDefault(_peer, _durableAt)).TotalMilliseconds,
                FenceKind = shutdown.FenceKindFor(node),
            };
        }
        else if (_word is { } word)
        {
            command.FenceConfirm = ConfirmationOf(word);
        }
        else if (running is null && operation!.Hold != HoldCause.None)
        {
            command.RequiredLevel = FeatureLevels.Fencing;
            command.FenceHold = ReleaseOf(operation, state.FindNode(options.Self)?.Name ?? options.Self.ToString());
        }
        else if (running is null)
        {
            command.FenceAttemptStart = new FenceAttemptStart
            {
                Operation = operation!.Id.Value,
                Attempt = (uint)operation.Attempts.Count + 1,
                Executor = options.Self.Value,
                ExecutorIncarnation = ownLife.Value,
                ExecutorNonce = options.Nonce,
                Level = _level.Number,
                Action = AttemptAction.SwitchOff,
                IntentWasLocal = true,
            };
            if (state.FeatureLevel >= FeatureLevels.Fencing)
            {
                command.FenceAttemptStart.Devices.AddRange(_level.Devices);
                command.FenceAttemptStart.DeadlineMs = (uint)_deadline.TotalMilliseconds;
            }
        }
        else
        {
            command.FenceAttemptEnd = new FenceAttemptEnd
            {
                Operation = operation!.Id.Value,
                Attempt = running.Number,
                Succeeded = true,
                Evidence = _outcome!.Evidence,
                Detail = _outcome.Detail + EarlierFailures(),
                Device = _outcome.Device,
                TookMs = (long)_outcome.Took.TotalMilliseconds,
            };
        }

        _proposedAt = at;
        if (!_proposal.TryPropose(command, now))
        {
            _proposal.RepeatAt(now);
        }
    }
}
