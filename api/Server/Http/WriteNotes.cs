using System.Text.Json;
using Cluster.Membership.Protocol;
using Kind = Cluster.Membership.Protocol.Command.KindOneofCase;

namespace Cluster.Api.Server.Http;

/// <summary>What the history says of a write. A command that is not listed here is recorded as an action. Pure.</summary>
internal static class WriteNotes
{
    /// <returns>Null if the command's own events name its author.</returns>
    public static ClusterEvent? Of(Command command, string what, string who, string? node) => command.KindCase switch
    {
        Kind.NodeAdd or Kind.NodeRemove or Kind.NodeConfigure or Kind.SettingsChange or Kind.ClusterAssemble
            or Kind.DeviceConfigure or Kind.DeviceRemove or Kind.TopologyConfigure or Kind.FenceConfirm
            or Kind.FenceOverride or Kind.ServiceWrite or Kind.ServiceReport => null,
        Kind.FenceOpen => Action("fence-request", what, command.FenceOpen.Requester, node),
        Kind.FenceCancel => Action("fence-cancel", what, command.FenceCancel.Who, node),
        Kind.TokenIssue => Token(command.TokenIssue.Id, "issue", what, command.TokenIssue.Who),
        Kind.TokenRevoke => Token(command.TokenRevoke.Id, "revoke", what, command.TokenRevoke.Who),
        var kind => Action(JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString()), what, who, node),
    };

    public static ClusterEvent Action(string action, string what, string who, string? node) =>
        new() { ActionTaken = new() { Action = action, Detail = what, Who = who, Node = node ?? "" } };

    private static ClusterEvent Token(string id, string action, string what, string who) =>
        new() { TokenChanged = new() { Name = id, Action = action, Detail = what, Who = who } };
}
