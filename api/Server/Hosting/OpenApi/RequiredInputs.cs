using Cluster.Api.Contract;

namespace Cluster.Api.Server.Hosting.OpenApi;

/// <summary>
/// The fields and query parameters without which a request is refused. Their types are nullable, so that the endpoints can name
/// what is missing; the generator therefore takes all of them for optional. A test compares these lists with the refusals.
/// </summary>
/// <remarks><c>who</c> is listed although a caller with a token or certificate may omit it: sending it always works.</remarks>
internal static class RequiredInputs
{
    private static readonly Dictionary<Type, string[]> s_fields = new()
    {
        [typeof(AssembleRequest)] = ["who", "cluster"],
        [typeof(ShutdownRequest)] = ["who", "cluster"],
        [typeof(ConfirmFencedRequest)] = ["who", "node"],
        [typeof(FenceDeviceRequest)] = ["who", "device"],
        [typeof(FenceDeviceSpec)] = ["agent", "targets"],
        [typeof(FenceCancelRequest)] = ["who"],
        [typeof(FenceOverrideRequest)] = ["who", "reason"],
        [typeof(FenceRequest)] = ["reason"],
        [typeof(FenceTopologyEntry)] = ["targets", "level", "devices"],
        [typeof(FenceTopologyRequest)] = ["who", "levels"],
        [typeof(JoinRequest)] = ["name", "addresses"],
        [typeof(LogLevelRequest)] = ["level"],
        [typeof(NodeAddRequest)] = ["who", "name", "addresses"],
        [typeof(NodeChangeRequest)] = ["who"],
        [typeof(NodeLeaveRequest)] = ["who"],
        [typeof(NodeSwitchRequest)] = ["who"],
        [typeof(RevocationRequest)] = ["who"],
        [typeof(ServiceApplyRequest)] = ["who", "services"],
        [typeof(ServiceOrderRequest)] = ["who"],
        [typeof(ServiceRequest)] = ["who", "service"],
        [typeof(ServiceSpec)] = ["resources"],
        [typeof(SettingsChangeRequest)] = ["who"],
        [typeof(SimulatedNode)] = ["name"],
        [typeof(TokenRequest)] = ["who"],
        [typeof(UnfenceRequest)] = ["reason"],
        [typeof(UpgradeRequest)] = ["who"],
    };

    /// <summary>The required fields of a request's type, by their names in JSON.</summary>
    public static IReadOnlyList<string> FieldsOf(Type type) => s_fields.GetValueOrDefault(type, []);

    /// <summary>Whether an operation needs this query parameter.</summary>
    public static bool IsRequired(string? operation, string? parameter) => (operation, parameter) is
        ("removeNode", "who" or "confirm")
        or ("removeFenceDevice" or "removeService" or "revokeToken", "who")
        or ("endLockSessions", "node" or "process");
}
