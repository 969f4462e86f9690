using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The event's details. <c>kind</c> selects the schema.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(NodeUpData), "node-up")]
[JsonDerivedType(typeof(NodeSuspectedData), "node-suspected")]
[JsonDerivedType(typeof(NodeReturnedData), "node-returned")]
[JsonDerivedType(typeof(NodeDownData), "node-down")]
[JsonDerivedType(typeof(NodeLeftData), "node-left")]
[JsonDerivedType(typeof(NodeFencedData), "node-fenced")]
[JsonDerivedType(typeof(NodeAddedData), "node-added")]
[JsonDerivedType(typeof(NodeRemovedData), "node-removed")]
[JsonDerivedType(typeof(NodeChangedData), "node-changed")]
[JsonDerivedType(typeof(FenceOpenedData), "fence-opened")]
[JsonDerivedType(typeof(FenceAttemptStartedData), "fence-attempt-started")]
[JsonDerivedType(typeof(FenceAttemptEndedData), "fence-attempt-ended")]
[JsonDerivedType(typeof(FenceClosedData), "fence-closed")]
[JsonDerivedType(typeof(FenceHeldBackData), "fence-held-back")]
[JsonDerivedType(typeof(FenceReleasedData), "fence-released")]
[JsonDerivedType(typeof(WorkloadReleaseData), "workload-release")]
[JsonDerivedType(typeof(FenceDevicesChangedData), "devices-changed")]
[JsonDerivedType(typeof(FenceReadinessChangedData), "readiness-changed")]
[JsonDerivedType(typeof(GroupStopData), "group-stop")]
[JsonDerivedType(typeof(GroupStartData), "group-start")]
[JsonDerivedType(typeof(GroupReadyData), "group-ready")]
[JsonDerivedType(typeof(GroupsForgottenData), "groups-forgotten")]
[JsonDerivedType(typeof(SettingsChangedData), "settings-changed")]
[JsonDerivedType(typeof(VotersChangedData), "voters-changed")]
[JsonDerivedType(typeof(ClusterAssembledData), "cluster-assembled")]
[JsonDerivedType(typeof(ServiceChangedData), "service-changed")]
[JsonDerivedType(typeof(ServiceStartedData), "service-started")]
[JsonDerivedType(typeof(ServiceStoppedData), "service-stopped")]
[JsonDerivedType(typeof(ServiceFailedData), "service-failed")]
[JsonDerivedType(typeof(ServiceMovedData), "service-moved")]
[JsonDerivedType(typeof(TokenChangedData), "token-changed")]
[JsonDerivedType(typeof(ActionTakenData), "action-taken")]
[JsonDerivedType(typeof(FenceOperationData), "fence-operation")]
[JsonDerivedType(typeof(HistoryGapData), "history-gap")]
[JsonDerivedType(typeof(HistoryDroppedData), "history-dropped")]
[JsonDerivedType(typeof(HistoryBrokenData), "history-broken")]
[JsonDerivedType(typeof(UnknownData), "unknown")]
public abstract record EventData
{
    /// <summary>The epoch of the set of nodes that are up, after this event; 0 where that is not known.</summary>
    public required ulong Epoch { get; init; }
}
