using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Fencing;

/// <summary>Fence devices, agents and paths as documents. Pure.</summary>
internal static class DeviceDocuments
{
    public static string Url(string device) => $"/v1/fencing/devices/{Uri.EscapeDataString(device)}";

    /// <summary>The cluster's devices, then those of this node's file.</summary>
    public static IEnumerable<FenceDeviceDocument> AllOf(FencingView view, FenceEngine engine)
    {
        var use = new DeviceUse(view, engine);
        return view.Devices.Select(device => Of(device, use, engine))
            .Concat(engine.FileDevices.Devices.Select(device => Of(device, view, engine, use)));
    }

    public static FenceDeviceDocument Of(KnownDevice device, FencingView view, FenceEngine engine) =>
        Of(device, new DeviceUse(view, engine), engine);

    private static FenceDeviceDocument Of(KnownDevice device, DeviceUse use, FenceEngine engine) => new()
    {
        Name = device.Config.Name,
        Url = Url(device.Config.Name),
        Source = FenceDeviceSource.Cluster,
        Version = device.Version,
        Who = DocumentMap.Optional(device.Who),
        ChangedAt = DocumentMap.OptionalTime(device.ChangedAtUnixMs),
        Device = DeviceForms.Spec(device.Config),
        UsedFor = use.NodesOf(device.Config.Name),
        FailsFor = use.FailuresOf(device.Config.Name, FenceDeviceSource.Cluster),
        Trouble = engine.ClusterDevices.TroubleOf(device.Config.Name),
        UnfencesAtJoin = device.Config.UnfencesAtJoin,
    };

    public static FenceDeviceDocument Of(FenceDevice device, FencingView view, FenceEngine engine, DeviceUse? use = null) => new()
    {
        Name = device.Name,
        Url = Url(device.Name),
        Source = FenceDeviceSource.File,
        Version = 0,
        Device = DeviceForms.Spec(device),
        UsedFor = [.. view.Targets.Where(target => !target.IsOfCluster && device.Targets.Contains(target.Node.Name)).Select(target => target.Node.Name)],
        FailsFor = (use ?? new DeviceUse(view, engine)).FailuresOf(device.Name, FenceDeviceSource.File),
        Trouble = engine.FileDevices.TroubleOf(device.Name),
    };

    public static FenceAgentDocument Of(FenceAgentDescription about) => new()
    {
        Agent = about.Agent,
        Url = $"/v1/fencing/agents/{Uri.EscapeDataString(about.Agent)}",
        Summary = about.Summary,
        Means = about.Kind switch
        {
            FenceAgentKind.Fabric => FenceAgentMeans.Fabric,
            FenceAgentKind.SelfFencing => FenceAgentMeans.SelfFencing,
            FenceAgentKind.Human => FenceAgentMeans.Human,
            FenceAgentKind.Veto => FenceAgentMeans.Veto,
            _ => FenceAgentMeans.Power,
        },
        Actions = [.. about.Actions.Select(action => action.ToString().ToLowerInvariant())],
        Parameters = [.. about.Parameters.Select(Of)],
        AcceptsOtherParameters = about.AcceptsOtherParameters,
        CanList = about.CanList,
        UnfencesAtJoin = about.UnfencesAtJoin,
        OnRunsOnTarget = about.OnRunsOnTarget,
    };

    /// <summary>What this node and a target's probers have found of the devices in this node's file.</summary>
    public static FencePathDocument[] FilePaths(FenceEngine engine, string target, string self) =>
    [
        .. FileReadiness.Findings(engine, target).Select(finding => Of(finding, self)),
        .. FileReadiness.Reports(engine, target).Select(path => Of(path, target)),
    ];

    /// <summary>What this node found.</summary>
    public static FencePathDocument Of(PathFinding finding, string self) => new()
    {
        Node = finding.Path.Target,
        Device = finding.Path.Device,
        From = self,
        Sound = finding.IsSound,
        Failure = finding.Probe.IsSound ? null : FenceDriver.Word(finding.Probe.Failure),
        Detail = DocumentMap.Optional(finding.Probe.Detail),
        SeenIdentity = DocumentMap.Optional(finding.Probe.SeenIdentity),
        At = finding.At.UtcDateTime,
        PoweredOn = On(finding.Probe.Power),
        TookMs = (long)finding.Took.TotalMilliseconds,
    };

    /// <summary>What a member reported.</summary>
    public static FencePathDocument Of(KnownPath path, string node) => new()
    {
        Node = node,
        Device = path.Device,
        From = path.Reporter,
        Sound = path.Sound,
        Failure = DocumentMap.Optional(path.Failure),
        Detail = DocumentMap.Optional(path.Detail),
        SeenIdentity = DocumentMap.Optional(path.SeenIdentity),
        At = DocumentMap.OptionalTime(path.AtUnixMs),
    };

    public static bool? On(PowerState power) => power switch
    {
        PowerState.On => true,
        PowerState.Off => false,
        _ => null,
    };

    private static FenceParameterDocument Of(FenceParameter parameter) => new()
    {
        Name = parameter.Name,
        Form = parameter.Type switch
        {
            FenceParameterType.Integer => FenceParameterForm.Integer,
            FenceParameterType.Duration => FenceParameterForm.Duration,
            FenceParameterType.Boolean => FenceParameterForm.Boolean,
            FenceParameterType.Choice => FenceParameterForm.Choice,
            _ => FenceParameterForm.Text,
        },
        Description = parameter.Description,
        Required = parameter.Required,
        Secret = parameter.Secret,
        Default = parameter.Default,
        Choices = parameter.Choices,
        Deprecated = parameter.Deprecated,
        ReplacedBy = parameter.ReplacedBy,
    };
}
