using Cluster.Api.Contract;
using Cluster.Consensus;
using Cluster.Membership;
using Protocol = Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>The replicated state's words to the API's. They are kept apart so that the core can change without the API.</summary>
internal static class DocumentMap
{
    public static Evidence Of(Protocol.Evidence evidence) => evidence switch
    {
        Protocol.Evidence.LeaseExpired => Evidence.LeaseExpired,
        Protocol.Evidence.ConfirmedByHuman => Evidence.ConfirmedByHuman,
        Protocol.Evidence.ProcessExited => Evidence.ProcessExited,
        Protocol.Evidence.SelfFenced => Evidence.SelfFenced,
        Protocol.Evidence.FabricCut => Evidence.FabricCut,
        Protocol.Evidence.ObservedOff => Evidence.ObservedOff,
        _ => Evidence.None,
    };

    public static FenceKind Of(Protocol.FenceKind kind) => kind switch
    {
        Protocol.FenceKind.Off => FenceKind.Off,
        Protocol.FenceKind.On => FenceKind.On,
        _ => FenceKind.Reboot,
    };

    public static Protocol.FenceKind Of(FenceKind kind) => kind switch
    {
        FenceKind.Off => Protocol.FenceKind.Off,
        FenceKind.On => Protocol.FenceKind.On,
        _ => Protocol.FenceKind.Reboot,
    };

    /// <summary>Null for none.</summary>
    public static ApiRole? Role(Protocol.AccessRole role) => role switch
    {
        Protocol.AccessRole.Viewer => ApiRole.Viewer,
        Protocol.AccessRole.Operator => ApiRole.Operator,
        Protocol.AccessRole.Admin => ApiRole.Admin,
        _ => null,
    };

    public static Protocol.AccessRole Of(ApiRole? role) => role switch
    {
        ApiRole.Viewer => Protocol.AccessRole.Viewer,
        ApiRole.Operator => Protocol.AccessRole.Operator,
        ApiRole.Admin => Protocol.AccessRole.Admin,
        _ => Protocol.AccessRole.None,
    };

    public static FenceHoldCause Of(Protocol.HoldCause cause) => cause switch
    {
        Protocol.HoldCause.Quorum => FenceHoldCause.Quorum,
        Protocol.HoldCause.Attempts or >= Protocol.HoldCause.Kubelet => FenceHoldCause.Attempts,
        Protocol.HoldCause.TwoNode => FenceHoldCause.TwoNode,
        _ => FenceHoldCause.Window,
    };

    public static FenceAttemptAction Of(Protocol.AttemptAction action) =>
        action == Protocol.AttemptAction.SwitchOn ? FenceAttemptAction.On : FenceAttemptAction.Off;

    public static NodeState Of(NodeLifeState state) => state switch
    {
        NodeLifeState.Up => NodeState.Up,
        NodeLifeState.Down => NodeState.Down,
        NodeLifeState.Fenced => NodeState.Fenced,
        NodeLifeState.Left => NodeState.Left,
        _ => NodeState.Absent,
    };

    public static NearMissDocument Of(Protocol.NearMiss miss) =>
        new(Time(miss.AtUnixMs), miss.SilentMs, Advice.Word(miss.Cause), miss.AllowedMs == 0 ? null : miss.AllowedMs);

    public static FenceOperationPhase Of(FencePhase phase) => phase switch
    {
        FencePhase.SeekingEvidence => FenceOperationPhase.SeekingEvidence,
        FencePhase.SwitchingOn => FenceOperationPhase.SwitchingOn,
        _ => FenceOperationPhase.Closed,
    };

    public static GroupState Of(GroupPhase phase) => phase switch
    {
        GroupPhase.Stopped => GroupState.Stopped,
        GroupPhase.Starting => GroupState.Starting,
        GroupPhase.Ready => GroupState.Ready,
        _ => GroupState.Empty,
    };

    public static ConsensusRole Of(LogRole role) => role switch
    {
        LogRole.Leader => ConsensusRole.Leader,
        LogRole.Candidate => ConsensusRole.Candidate,
        LogRole.PreCandidate => ConsensusRole.PreCandidate,
        _ => ConsensusRole.Follower,
    };

    public static DateTime Time(long unixMs) => DateTimeOffset.FromUnixTimeMilliseconds(unixMs).UtcDateTime;

    public static DateTime? OptionalTime(long unixMs) => unixMs == 0 ? null : Time(unixMs);

    public static string? Optional(string text) => text.Length == 0 ? null : text;
}
