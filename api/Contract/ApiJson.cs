using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>How the documents are written: camel case, absent instead of null, and properties of requests that are unknown or stand twice are refused.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    AllowDuplicateProperties = false,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    NumberHandling = JsonNumberHandling.Strict)]
[JsonSerializable(typeof(ClusterDocument))]
[JsonSerializable(typeof(NodeList))]
[JsonSerializable(typeof(LinkList))]
[JsonSerializable(typeof(FenceRequest))]
[JsonSerializable(typeof(ConfirmFencedRequest))]
[JsonSerializable(typeof(FenceOperationPage))]
[JsonSerializable(typeof(FenceDeviceList))]
[JsonSerializable(typeof(FenceDeviceRequest))]
[JsonSerializable(typeof(FenceDeviceChange))]
[JsonSerializable(typeof(FenceDeviceRemoval))]
[JsonSerializable(typeof(FenceAgentList))]
[JsonSerializable(typeof(FenceTopologyDocument))]
[JsonSerializable(typeof(FenceTopologyRequest))]
[JsonSerializable(typeof(FenceReadinessList))]
[JsonSerializable(typeof(FenceProbeDocument))]
[JsonSerializable(typeof(FenceTargetListDocument))]
[JsonSerializable(typeof(FencePlanDocument))]
[JsonSerializable(typeof(FenceDrillRequest))]
[JsonSerializable(typeof(FenceDrillDocument))]
[JsonSerializable(typeof(FenceOverrideRequest))]
[JsonSerializable(typeof(UnfenceRequest))]
[JsonSerializable(typeof(GroupList))]
[JsonSerializable(typeof(GroupMemberList))]
[JsonSerializable(typeof(LockSpaceList))]
[JsonSerializable(typeof(LockResourceList))]
[JsonSerializable(typeof(LockWaitList))]
[JsonSerializable(typeof(LockPurgeDocument))]
[JsonSerializable(typeof(LockSessionsEndedDocument))]
[JsonSerializable(typeof(EventPage))]
[JsonSerializable(typeof(EventReset))]
[JsonSerializable(typeof(EventBehind))]
[JsonSerializable(typeof(HistoryPage))]
[JsonSerializable(typeof(HistoryCheckDocument))]
[JsonSerializable(typeof(HealthDocument))]
[JsonSerializable(typeof(CallerDocument))]
[JsonSerializable(typeof(ProblemDocument))]
[JsonSerializable(typeof(NodeAddRequest))]
[JsonSerializable(typeof(NodeChangeRequest))]
[JsonSerializable(typeof(NodeSwitchRequest))]
[JsonSerializable(typeof(NodeLeaveRequest))]
[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(JoinDocument))]
[JsonSerializable(typeof(TokenRequest))]
[JsonSerializable(typeof(TokenList))]
[JsonSerializable(typeof(IssuedToken))]
[JsonSerializable(typeof(AssembleRequest))]
[JsonSerializable(typeof(SettingsDocument))]
[JsonSerializable(typeof(SettingsChangeRequest))]
[JsonSerializable(typeof(SettingsChangeDocument))]
[JsonSerializable(typeof(SettingsHistory))]
[JsonSerializable(typeof(LogLevelDocument))]
[JsonSerializable(typeof(LogLevelRequest))]
[JsonSerializable(typeof(QuorumSimulationRequest))]
[JsonSerializable(typeof(QuorumSimulationDocument))]

// The OpenAPI document describes a backup by it.
[JsonSerializable(typeof(byte[]))]
public sealed partial class ApiJson : JsonSerializerContext;
