using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <content>Applying entries.</content>
public sealed partial class ClusterState
{
    /// <summary>
    /// Applies the next committed entry and appends the events it causes to <paramref name="events"/>.
    /// </summary>
    /// <returns>The command as read, and what became of it; null for an entry that carries no command.</returns>
    internal (Command Command, CommandOutcome Outcome)? Apply(in LogEntry entry, List<ClusterEvent> events)
    {
        Invariant.Check(entry.Index == AppliedIndex.Next, "entries are applied in order of their index, each once");
        _context.Begin(entry.Index, events);
        if (entry.Kind == EntryKind.Configuration)
        {
            _voters.Apply(entry);
        }

        if (entry.Kind != EntryKind.Command)
        {
            return null;
        }

        Command command = Read(entry.Payload);
        _context.AtUnixMs = command.AtUnixMs;
        NodeId proposer = new(command.Proposer);
        if (command.Request != 0)
        {
            switch (_requests.Judge(proposer, command.Request, out CommandOutcome? earlier))
            {
                case ProposalVerdict.Known:
                    return (command, earlier!);
                case ProposalVerdict.Forgotten:
                    return (command, _context.Refused(
                        OutcomeCode.Stale,
                        "the request is so old that its outcome is no longer recorded; "
                        + "check whether it took effect before you repeat it"));
                case ProposalVerdict.New:
                    break;
            }
        }

        int firstEvent = events.Count;
        CommandOutcome outcome = _features.RefuseTooNew(command) ?? Dispatch(command);
        if (outcome.Accepted)
        {
            _upkeep.Follow(command);
            _nodeDepartures.Follow(command);
        }

        _releases.Follow(events, firstEvent);
        _drills.Follow(command, outcome, this);
        _runningFences.Follow();
        if (outcome.Accepted && command.Notes.Count > 0)
        {
            CommandNotes.Emit(command, events.Skip(firstEvent), _context, _services);
        }

        if (command.Request != 0)
        {
            _requests.Remember(proposer, command.Request, outcome);
        }

        return (command, outcome);
    }

    /// <summary>What became of a request, if it was decided and is remembered.</summary>
    internal CommandOutcome? FindOutcome(NodeId proposer, ulong request) =>
        _requests.Judge(proposer, request, out CommandOutcome? outcome) == ProposalVerdict.Known ? outcome : null;

    private static Command Read(ReadOnlyMemory<byte> payload)
    {
        try
        {
            return Command.Parser.ParseFrom(payload.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            // An unreadable command must not stop one node and not another: it is refused alike everywhere.
            return new Command();
        }
    }

    private CommandOutcome Dispatch(Command command) => command.KindCase switch
    {
        // Older builds may be members, and refuse what they do not know. This one does so in the same words.
        var kind when FeatureLevels.NeededBy(kind) > FeatureLevel => Unknown(),
        Command.KindOneofCase.NodeJoin => _nodeJoins.Join(command.NodeJoin),
        Command.KindOneofCase.NodeSuspect => _suspicions.Suspect(command.NodeSuspect),
        Command.KindOneofCase.NodeReturn => _suspicions.Return(command.NodeReturn),
        Command.KindOneofCase.NodeDown => _nodeDepartures.Down(command.NodeDown),
        Command.KindOneofCase.NodeLeave => _nodeDepartures.Leave(command.NodeLeave),
        Command.KindOneofCase.ClusterShutdown => Shutdown.Begin(command.ClusterShutdown),
        Command.KindOneofCase.VoteHandover => Shutdown.HandOver(command.VoteHandover),
        Command.KindOneofCase.StrandingEnd => Shutdown.EndStranding(command.StrandingEnd),
        Command.KindOneofCase.NodeGuard => _watchdogs.Guard(command.NodeGuard),
        Command.KindOneofCase.GuardExtend => _watchdogs.Extend(command.GuardExtend),
        Command.KindOneofCase.NodeRestart => _restarts.Announce(command.NodeRestart),
        Command.KindOneofCase.NodeResume => _restarts.Resume(command.NodeResume),
        Command.KindOneofCase.NodeAdd => _nodeList.Add(command.NodeAdd),
        Command.KindOneofCase.NodeRemove => _nodeList.Remove(command.NodeRemove),
        Command.KindOneofCase.NodeConfigure => _nodeList.Configure(command.NodeConfigure),
        Command.KindOneofCase.TokenIssue => _tokens.Issue(command.TokenIssue),
        Command.KindOneofCase.TokenRevoke => _tokens.Revoke(command.TokenRevoke),
        Command.KindOneofCase.CertificateRevoke => _revocations.Revoke(command.CertificateRevoke),
        Command.KindOneofCase.FenceOpen => _fenceRequests.Open(command.FenceOpen),
        Command.KindOneofCase.FenceAttemptStart => _attempts.Start(command.FenceAttemptStart),
        Command.KindOneofCase.FenceAttemptEnd => _attempts.End(command.FenceAttemptEnd),
        Command.KindOneofCase.FenceConfirm => _fenceRequests.Confirm(command.FenceConfirm),
        Command.KindOneofCase.WorkloadDeclare => _releases.Declare(command.WorkloadDeclare),
        Command.KindOneofCase.ReleaseReport => _releases.Report(command.ReleaseReport),
        Command.KindOneofCase.CutResolve => _cutRules.Resolve(command.CutResolve),
        Command.KindOneofCase.CutReport => _cutRules.Report(command.CutReport),
        Command.KindOneofCase.GroupJoin => _cuts.Refuse(command.GroupJoin) ?? _groupJoins.Join(command.GroupJoin),
        Command.KindOneofCase.GroupLeave => _groupDepartures.Leave(command.GroupLeave),
        Command.KindOneofCase.GroupAck => _generations.Acknowledge(command.GroupAck),
        Command.KindOneofCase.GroupExpel => _groupDepartures.Expel(command.GroupExpel),
        Command.KindOneofCase.GroupReport => _groupJoins.Report(command.GroupReport),
        Command.KindOneofCase.GroupForget => _groups.Forget(command.GroupForget),
        Command.KindOneofCase.GroupsResume => _generations.Resume(),
        Command.KindOneofCase.GroupSummarize => _groupDepartures.Summaries.Record(command.GroupSummarize),
        Command.KindOneofCase.GroupSetAside => _groupDepartures.Summaries.SetAside(command.GroupSetAside),
        Command.KindOneofCase.FeatureRaise => _features.Raise(command.FeatureRaise),
        Command.KindOneofCase.SettingsChange => _settingsChanges.Change(command.SettingsChange),
        Command.KindOneofCase.ClusterAssemble => _assembly.Assemble(command.ClusterAssemble),
        Command.KindOneofCase.DeviceConfigure => _devices.Configure(command.DeviceConfigure),
        Command.KindOneofCase.DeviceRemove => _devices.Remove(command.DeviceRemove),
        Command.KindOneofCase.TopologyConfigure => _devices.ConfigureTopology(command.TopologyConfigure),
        Command.KindOneofCase.PathReport => _devices.ReportPaths(command.PathReport),
        Command.KindOneofCase.FenceOverride =>
            _runningFences.Override(command.FenceOverride) ?? _holds.Override(command.FenceOverride),
        Command.KindOneofCase.FenceHold => _runningFences.Withdraw(command.FenceHold) ?? _holds.Hold(command.FenceHold),
        Command.KindOneofCase.FenceCancel => Cancellations.Cancel(command.FenceCancel),
        Command.KindOneofCase.FenceWindowPassed => _holds.PassWindow(command.FenceWindowPassed),
        Command.KindOneofCase.NodeStable => _loops.MarkStable(command.NodeStable),
        Command.KindOneofCase.DeviceReport => _devices.Trust.Report(command.DeviceReport),
        Command.KindOneofCase.StopSign => _signs.Record(command.StopSign),
        Command.KindOneofCase.NodeCopied => _succession.NoteCopy(command.NodeCopied),
        Command.KindOneofCase.ArchiveMark => _archive.Advance(command.ArchiveMark),
        Command.KindOneofCase.HistoryNote => _context.Accepted(),
        Command.KindOneofCase.DrillOpen => _drills.Open(command.DrillOpen, this),
        Command.KindOneofCase.DrillStep => _drills.Step(command.DrillStep, this),
        Command.KindOneofCase.ServiceWrite => _services.Write(command.ServiceWrite),
        Command.KindOneofCase.ServiceReport => _services.Report(command.ServiceReport),
        _ => Unknown(),
    };

    private CommandOutcome Unknown() =>
        _context.Refused(OutcomeCode.Malformed, "the command is not known to this version; upgrade all nodes before using it");
}
