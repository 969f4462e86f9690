using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Cluster.Membership;

/// <summary>
/// Between the records of the replicated state and their saved forms (state.proto). Enumerations have the same numbers on both sides; a test
/// holds them to it.
/// </summary>
internal static class SavedForms
{
    public static SavedNode Of(NodeRecord node) => new()
    {
        Id = node.Id.Value,
        Name = node.Name,
        Incarnation = node.Incarnation.Value,
        State = (SavedLifeState)node.State,
        Nonce = node.Nonce,
        BootId = node.BootId,
        ApiUrl = node.ApiUrl,
        Kubelet = node.Kubelet,
        DownReason = node.DownReason,
        Evidence = node.Evidence,
        ConfirmedBy = node.ConfirmedBy,
        ChangedAtUnixMs = node.ChangedAtUnixMs,
        FeatureLevel = node.FeatureLevel,
        Addresses = { node.ReplicatedAddresses },
        Votes = node.Votes == 1 ? 0 : (uint)node.Votes,
        IsArbiter = node.IsArbiter,
        Maintenance = node.IsMaintained,
            MaintenancePending = node.IsMaintenancePending,
        Draining = node.IsDraining,
        Labels = { Labels(node) },
        IsFounder = node.IsFounder,
        Identities = { node.Identities },
        DeviceTrust = { node.DeviceTrust },
        StopSign = node.StopSign,
        SignOfDeath = node.SignOfDeath,
        Successor = node.Successor,
        HasCopy = node.HasCopy,
        FencesInARow = (uint)node.FencesInARow,
        IsInRebootLoop = node.IsInRebootLoop,
        IsLeftOff = node.IsLeftOff,
        HasWorkload = node.HasWorkload,
        FencesInWindow = { node.FencesInWindow },
        Resumptions = node.Resumptions,
        SuspectIndex = node.SuspectIndex,
        SilentSinceUnixMs = node.SilentSinceUnixMs,
        NearMisses = { node.NearMisses },
        Confirmation = node.Confirmation,
        RestartIndex = node.RestartIndex,
        RestartGraceMs = (uint)node.RestartGrace.TotalMilliseconds,
        ConfirmedFrom = node.ConfirmedFrom,
        AwaitsUnfencing = node.AwaitsUnfencing,
        SelfFencingMs = (uint)node.BaseGuard.TotalMilliseconds,
        ExtendedGuardMs = (uint)node.ExtendedGuard.TotalMilliseconds,
        LeaseExpiredMs = (uint)node.LeaseExpiredFor.TotalMilliseconds,
        ReleasedByLease = node.IsReleasedByLease,
        ShuttingDown = node.IsShuttingDown,
        HandsVoteOver = node.HandsVoteOver,
        StrandedIndex = node.StrandedIndex,
    };

    /// <summary>By key.</summary>
    public static IEnumerable<Label> Labels(NodeRecord node) =>
        node.LabelMap.Select(label => new Label { Key = label.Key, Value = label.Value });

    public static void Restore(SavedNode saved, NodeRecord node)
    {
        node.Incarnation = new Incarnation(saved.Incarnation);
        node.State = (NodeLifeState)saved.State;
        node.Nonce = saved.Nonce;
        node.BootId = saved.BootId;
        node.ApiUrl = saved.ApiUrl;
        node.Kubelet = saved.Kubelet;
        node.DownReason = saved.DownReason;
        node.Evidence = saved.Evidence;
        node.ConfirmedBy = saved.ConfirmedBy;
        node.ChangedAtUnixMs = saved.ChangedAtUnixMs;
        node.FeatureLevel = saved.FeatureLevel;
        node.ReplicatedAddresses = [.. saved.Addresses];
        node.Votes = Math.Max((int)saved.Votes, 1);
        node.IsArbiter = saved.IsArbiter;
        node.IsMaintained = saved.Maintenance;
        node.IsMaintenancePending = saved.MaintenancePending;
        node.IsDraining = saved.Draining;
        node.IsFounder = saved.IsFounder;
        node.Identities = [.. saved.Identities];
        node.DeviceTrust = [.. saved.DeviceTrust];
        node.StopSign = saved.StopSign;
        node.SignOfDeath = saved.SignOfDeath;
        node.Successor = saved.Successor;
        node.HasCopy = saved.HasCopy;
        node.FencesInARow = (int)saved.FencesInARow;
        node.IsInRebootLoop = saved.IsInRebootLoop;
        node.IsLeftOff = saved.IsLeftOff;
        node.HasWorkload = saved.HasWorkload;
        node.FencesInWindow = [.. saved.FencesInWindow];
        node.Resumptions = saved.Resumptions;
        node.SuspectIndex = saved.SuspectIndex;
        node.SilentSinceUnixMs = saved.SilentSinceUnixMs;
        node.NearMisses = [.. saved.NearMisses];
        node.Confirmation = saved.Confirmation;
        node.RestartIndex = saved.RestartIndex;
        node.RestartGrace = TimeSpan.FromMilliseconds(saved.RestartGraceMs);
        node.ConfirmedFrom = saved.ConfirmedFrom;
        node.AwaitsUnfencing = saved.AwaitsUnfencing;
        node.BaseGuard = TimeSpan.FromMilliseconds(saved.SelfFencingMs);
        node.ExtendedGuard = TimeSpan.FromMilliseconds(saved.ExtendedGuardMs);
        node.LeaseExpiredFor = TimeSpan.FromMilliseconds(saved.LeaseExpiredMs);
        node.IsReleasedByLease = saved.ReleasedByLease;
        node.IsShuttingDown = saved.ShuttingDown;
        node.HandsVoteOver = saved.HandsVoteOver;
        node.StrandedIndex = saved.StrandedIndex;
        node.SetLabels(saved.Labels);
    }

    public static SavedVoters Of(ClusterConfiguration configuration)
    {
        SavedVoters saved = new();
        saved.Voters.AddRange(configuration.Voters.Select(node => node.Value));
        saved.Votes.AddRange(configuration.Votes.Select(votes => (uint)votes));
        saved.Outgoing.AddRange(configuration.OutgoingVoters.Select(node => node.Value));
        saved.OutgoingVotes.AddRange(configuration.OutgoingVotes.Select(votes => (uint)votes));
        saved.Learners.AddRange(configuration.Learners.Select(node => node.Value));
        return saved;
    }

    public static ClusterConfiguration ToConfiguration(SavedVoters saved) => new(
        saved.Voters.Select(number => new NodeId(number)),
        saved.Outgoing.Select(number => new NodeId(number)),
        saved.Learners.Select(number => new NodeId(number)),
        votes: VotesOf(saved.Voters, saved.Votes),
        outgoingVotes: VotesOf(saved.Outgoing, saved.OutgoingVotes));

    private static Dictionary<NodeId, int> VotesOf(RepeatedField<uint> voters, RepeatedField<uint> votes) =>
        voters.Index().ToDictionary(voter => new NodeId(voter.Item), voter => (int)votes[voter.Index]);

    public static SavedToken Of(TokenRecord token) => new()
    {
        Id = token.Id,
        SecretSha256 = ByteString.CopyFrom(token.SecretSha256.Span),
        ExpiresAtUnixMs = token.ExpiresAtUnixMs,
        Uses = token.Uses,
        Used = token.Used,
        Who = token.Who,
        Revoked = token.IsRevoked,
        Role = token.Role,
    };

    public static TokenRecord ToToken(SavedToken saved) => new(saved.Id, saved.SecretSha256.ToByteArray())
    {
        ExpiresAtUnixMs = saved.ExpiresAtUnixMs,
        Uses = saved.Uses,
        Used = saved.Used,
        Who = saved.Who,
        IsRevoked = saved.Revoked,
        Role = saved.Role,
    };

    public static SavedGroup Of(GroupRecord group)
    {
        SavedGroup saved = new()
        {
            Name = group.Name,
            RequiredEvidence = group.RequiredEvidence,
            Generation = group.Generation.Value,
            Phase = (SavedGroupPhase)group.Phase,
            AckDeadlineMs = (uint)(group.AckDeadline?.TotalMilliseconds ?? 0),
            LateMember = group.LateMember,
            Kind = group.Kind,
            KernelLockSpace = group.KernelLockSpace,
            FencedIncarnation = group.FencedIncarnation.Value,
            Unrecovered = { group.Unrecovered.Select(Of) },
        };
        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            saved.Members.Add(new SavedMember
            {
                Member = Of(member.Member),
                Nonce = member.Nonce,
                ProcessId = member.ProcessId,
                ProcessStart = member.ProcessStart,
                Acknowledged = member.Acknowledged.Value,
                Kind = member.Kind,
                RequiresKind = member.RequiresKind,
                IsStranger = member.IsStranger,
                TakesInterim = member.TakesInterim,
                IsNewcomer = member.IsNewcomer,
                Summary = member.Summary,
                SummarySerial = member.SummarySerial,
                Reports = member.Health is not null,
                Hung = member.Health is { IsHung: true },
                Unreachable = { member.Health?.Unreachable ?? [] },
                Awaited = { member.Health?.Awaited ?? [] },
            });
        }

        foreach (DepartedMember departed in group.DepartedMap.Values)
        {
            saved.Departed.Add(new SavedDeparted
            {
                Member = Of(departed.Member),
                Clean = departed.Clean,
                ProcessId = departed.ProcessId,
                ProcessStart = departed.ProcessStart,
                Holders = { departed.Holders },
                Cause = departed.Cause,
                RequiresKind = departed.RequiresKind,
                LastGeneration = departed.LastGeneration.Value,
                Summary = departed.Summary,
                SummarizedIn = departed.SummarizedIn.Value,
                WasNewcomer = departed.WasNewcomer,
            });
        }

        return saved;
    }

    public static GroupRecord ToGroup(SavedGroup saved)
    {
        GroupRecord group = new(saved.Name, saved.RequiredEvidence)
        {
            Generation = new Generation(saved.Generation),
            Phase = (GroupPhase)saved.Phase,
            AckDeadline = saved.AckDeadlineMs == 0 ? null : TimeSpan.FromMilliseconds(saved.AckDeadlineMs),
            LateMember = saved.LateMember,
            Kind = saved.Kind,
            KernelLockSpace = saved.KernelLockSpace,
            FencedIncarnation = new Incarnation(saved.FencedIncarnation),
            Unrecovered = [.. saved.Unrecovered.Select(ToMember)],
        };
        foreach (SavedMember member in saved.Members)
        {
            GroupMemberRecord record = new(ToMember(member.Member), member.Nonce, member.ProcessId, member.ProcessStart)
            {
                Acknowledged = new Generation(member.Acknowledged),
                Kind = member.Kind,
                RequiresKind = member.RequiresKind,
                IsStranger = member.IsStranger,
                TakesInterim = member.TakesInterim,
                IsNewcomer = member.IsNewcomer,
                Summary = member.Summary,
                SummarySerial = member.SummarySerial,
                Health = member.Reports ? new MemberHealth(member.Hung, [.. member.Unreachable], [.. member.Awaited]) : null,
            };
            group.MemberMap.Add(record.Member.Id, record);
        }

        foreach (SavedDeparted departed in saved.Departed)
        {
            DepartedMember record = new(ToMember(departed.Member), departed.Clean, departed.ProcessId, departed.ProcessStart)
            {
                Holders = [.. departed.Holders],
                Cause = departed.Cause,
                RequiresKind = departed.RequiresKind,
                LastGeneration = new Generation(departed.LastGeneration),
                Summary = departed.Summary,
                SummarizedIn = new Generation(departed.SummarizedIn),
                WasNewcomer = departed.WasNewcomer,
            };
            group.DepartedMap.Add(record.Member.Id, record);
        }

        return group;
    }

    public static GroupMemberInfo Of(GroupMember member) => new()
    {
        Member = member.Id.Value,
        Slot = member.Slot,
        Node = member.Node.Value,
        NodeName = member.NodeName,
        Incarnation = member.Incarnation.Value,
        Endpoint = member.Endpoint,
        KeyFingerprint = member.KeyFingerprint,
        BootId = member.BootId,
        Departure = member.Departure,
        LeaveValue = member.LeaveValue,
    };

    public static SavedOutcome Of(ulong request, CommandOutcome outcome) => new()
    {
        Request = request,
        Code = (SavedOutcomeCode)outcome.Code,
        Index = outcome.Index,
        Id = outcome.Id,
        Detail = outcome.Detail,
    };

    public static CommandOutcome ToOutcome(SavedOutcome saved) => new((OutcomeCode)saved.Code, saved.Index, saved.Id, saved.Detail);

    public static SavedPosition Of(EventPosition position) => new() { Index = position.Index, Ordinal = position.Ordinal };

    public static EventPosition ToPosition(SavedPosition? saved) => saved is null ? default : new EventPosition(saved.Index, saved.Ordinal);

    private static GroupMember ToMember(GroupMemberInfo saved) => new(
        new MemberId(saved.Member), saved.Slot, new NodeId(saved.Node), saved.NodeName, new Incarnation(saved.Incarnation), saved.Endpoint)
        {
            KeyFingerprint = saved.KeyFingerprint,
            BootId = saved.BootId,
            Departure = saved.Departure,
            LeaveValue = saved.LeaveValue,
        };
}
