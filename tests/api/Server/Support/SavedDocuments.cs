using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Settings;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Google.Protobuf;
using Protocol = Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>Converts the documents that a test arranges to the parts of a snapshot of the replicated state.</summary>
internal static class SavedDocuments
{
    public static SavedNode Of(NodeDocument node, IEnumerable<FenceDrill> drills) => new()
    {
        Id = node.Id,
        Name = node.Name,
        Incarnation = node.Incarnation,
        BootId = $"boot-{node.Incarnation}",
        State = (SavedLifeState)Enum.Parse<NodeLifeState>($"{node.State}"),
        Evidence = Enum.Parse<Protocol.Evidence>($"{node.Evidence}"),
        ConfirmedBy = node.ConfirmedBy ?? "",
        FeatureLevel = node.FeatureLevel,
        Addresses = { node.Addresses },
        Votes = (uint)node.Votes,
        IsArbiter = node.Arbiter,
        Maintenance = node.Maintenance,
        MaintenancePending = node.MaintenancePending == true,
        Draining = node.Draining,
        Labels = { node.Labels.Select(label => new Label { Key = label.Key, Value = label.Value }) },
        Drills = { drills.Where(drill => drill.Request.Node == node.Id) },
    };

    public static SavedOperation Of(FenceOperationDocument operation, NodeNumbers nodes) => new()
    {
        Id = operation.Id,
        Node = nodes.NumberOf(operation.Node) ?? 0,
        NodeName = operation.Node,
        Incarnation = operation.Incarnation,
        Kind = DocumentMap.Of(operation.Kind),
        Reason = operation.Reason,
        Requester = operation.Requester,
        Phase = (SavedFencePhase)Enum.Parse<FencePhase>($"{operation.Phase}"),
        Result = operation.Result ?? "",
        Evidence = Enum.Parse<Protocol.Evidence>($"{operation.Evidence}"),
        OpenedAtUnixMs = UnixMs(operation.OpenedAt),
        ClosedAtUnixMs = UnixMs(operation.ClosedAt ?? DateTime.UnixEpoch),
        Hold = operation.Held is { } held ? Enum.Parse<HoldCause>($"{held.Cause}") : HoldCause.None,
        HoldDetail = operation.Held?.Detail ?? "",
        IsAskedFor = operation.Requester != Membership.FenceOperation.ByCluster,
        CancelledBy = operation.CancelledBy ?? "",
        CancelReason = operation.CancelReason ?? "",
        OverriddenBy = operation.OverriddenBy ?? "",
        OverrideReason = operation.OverrideReason ?? "",
    };

    public static SavedToken Of(KnownToken token) => new()
    {
        Id = token.Id,
        SecretSha256 = ByteString.CopyFrom(token.SecretSha256.Span),
        ExpiresAtUnixMs = token.ExpiresAtUnixMs,
        Uses = token.Uses,
        Used = token.Used,
        Who = token.Who,
        Revoked = token.IsRevoked,
        Role = DocumentMap.Of(token.Role),
    };

    public static SavedDevice Of(KnownDevice device) =>
        new() { Config = device.Config, Version = device.Version, Who = device.Who, ChangedAtUnixMs = device.ChangedAtUnixMs };

    public static SavedSettings Of(SettingsView settings) =>
        new() { Version = settings.Version, Settings = settings.Values.ToSettings(), Who = settings.Who };

    private static long UnixMs(DateTime time) => (long)(time - DateTime.UnixEpoch).TotalMilliseconds;
}
