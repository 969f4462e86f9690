using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>Fence devices, their topology, and whether nodes could be fenced.</summary>
internal static class FencingScreen
{
    public static void Write(IAnsiConsole console, FenceDeviceList list, bool isBrief, bool withProbes)
    {
        if (list.Devices.Count == 0)
        {
            console.MarkupLine("There are no fence devices: a failed node's locks stay blocked until an operator confirms that it is off. Add one: clusterctl device add.");
            return;
        }

        Screen.Table(
            console,
            ["device", "agent", "level", "used for", "where", "version", ""],
            list.Devices.Select(device => new[]
            {
                device.Name, device.Device.Agent ?? "", Number(device.Device.Level ?? 1),
                device.UsedFor.Count == 0 ? "no node"
                    : isBrief ? LargeCluster.Few(device.UsedFor) : string.Join(' ', device.UsedFor),
                Words.Of(device.Source), device.Version == 0 ? "-" : Number(device.Version),
                device.Device.Disabled ? "disabled" : device.Trouble
                    ?? (withProbes && device.FailsFor is { } nodes ? $"probes fail for {LargeCluster.Few(nodes)}" : ""),
            }));
    }

    public static void Write(IAnsiConsole console, FenceDeviceDocument device)
    {
        FenceDeviceSpec spec = device.Device;
        console.MarkupLine(Screen.Text($"fence device {device.Name}: {spec.Agent}, {(device.Source == FenceDeviceSource.File ? "in this node's configuration file" : string.Create(CultureInfo.InvariantCulture, $"version {device.Version}, by {device.Who}, {device.ChangedAt:yyyy-MM-dd HH:mm:ss} UTC"))}"));
        foreach (string line in Lines(device))
        {
            console.MarkupLine("  " + Screen.Text(line));
        }

        if (device.Trouble is { } trouble)
        {
            console.MarkupLine($"  [red]{Screen.Text(trouble)}[/]");
        }
    }

    public static void Write(IAnsiConsole console, FenceDeviceChange change)
    {
        console.MarkupLine(change.DryRun ? "[yellow]Nothing was changed.[/] The result would be:" : change.Created ? "Added:" : "Changed:");
        Write(console, change.Device);
        foreach (string warning in change.Warnings)
        {
            console.MarkupLine($"  [yellow]{Screen.Text(warning)}[/]");
        }
    }

    public static void Write(IAnsiConsole console, FenceProbeDocument probe)
    {
        if (probe.Paths.Count == 0)
        {
            console.MarkupLine(Screen.Text($"{probe.Device} is used for no node, or a fence action is running on it."));
        }

        foreach (FencePathDocument path in probe.Paths)
        {
            string power = path.PoweredOn is { } on ? on ? ", power on" : ", power off" : "";
            console.MarkupLine(string.Create(CultureInfo.InvariantCulture, $"{Screen.Coloured(path.Sound ? "healthy" : "broken", path.Sound, !path.Sound)}  {Screen.Text($"{path.Device} → {path.Node} from {path.From} in {path.TookMs} ms{power}")}"));
            if (path.Detail is { } detail)
            {
                console.MarkupLine("  " + Screen.Text(detail));
            }

            if (path.SeenIdentity is { } identity)
            {
                console.MarkupLine("  " + Screen.Text($"the device reports the identity {identity}"));
            }
        }
    }

    public static void Write(IAnsiConsole console, FenceTargetListDocument list) => Screen.Table(
        console,
        ["plug", "alias", "node", "power"],
        list.Targets.Select(target => new[] { target.Plug, target.Alias ?? "-", target.Node ?? "-", target.PoweredOn is { } on ? on ? "on" : "off" : "-" }));

    public static void Write(IAnsiConsole console, FenceAgentList list) => Screen.Table(
        console,
        ["agent", "means", "description"],
        list.Agents.Select(agent => new[] { agent.Agent, Words.Of(agent.Means), agent.Summary }));

    public static void Write(IAnsiConsole console, FenceAgentDocument about)
    {
        console.MarkupLine(Screen.Text($"{about.Agent}: {about.Summary}"));
        console.MarkupLine(Screen.Text(
            $"  fences by {Words.Of(about.Means)}; supports {string.Join(", ", about.Actions)}{(about.CanList ? ", list its targets" : "")}"
            + $"{(about.UnfencesAtJoin ? "; unfences nodes when they join" : "")}{(about.AcceptsOtherParameters ? "; takes more parameters, which depend on the program" : "")}"));
        Screen.Table(
            console,
            ["parameter", "form", "default", "", "description"],
            about.Parameters.Select(parameter => new[]
            {
                parameter.Name,
                parameter.Choices.Count > 0 ? string.Join('|', parameter.Choices) : Words.Of(parameter.Form),
                parameter.Default ?? "-",
                string.Join(", ", new[] { parameter.Required ? "required" : null, parameter.Secret ? "secret: a reference" : null, parameter.ReplacedBy is { } better ? $"use {better}" : parameter.Deprecated ? "old" : null }
                    .Where(word => word is not null)),
                parameter.Description,
            }));
    }

    public static void Write(IAnsiConsole console, FenceTopologyDocument topology)
    {
        console.MarkupLine(Screen.Text(topology.Version == 0
            ? "No topology is set: each device's own level applies."
            : string.Create(CultureInfo.InvariantCulture, $"version {topology.Version}, by {topology.Who}, {topology.ChangedAt:yyyy-MM-dd HH:mm:ss} UTC")));
        foreach (FenceTopologyEntry entry in topology.Levels)
        {
            console.MarkupLine(Screen.Text($"  {Of(entry.Targets)}: level {Number(entry.Level ?? 0)}: {string.Join(" and ", entry.Devices)}"));
        }

        console.WriteLine();
        Screen.Table(
            console,
            ["node", "levels", "source"],
            topology.Targets.Select(target => new[]
            {
                target.Node,
                target.Levels.Count == 0 ? "none: needs manual confirmation" : string.Join("; ", target.Levels.Select(level => $"{Number(level.Level)}: {string.Join(" and ", level.Devices)}")),
                target.Source == FenceDeviceSource.File ? "configuration file" : "the cluster",
            }));
    }

    public static void Write(IAnsiConsole console, IReadOnlyList<FenceReadinessDocument> nodes, bool ways)
    {
        Table table = Screen.NewTable("node", "could be fenced", "last proven", "because");
        foreach (FenceReadinessDocument node in nodes)
        {
            table.AddRow(
                Screen.Text(node.Node),
                Screen.Coloured(Words.Of(node.Readiness), node.Readiness == FenceReadiness.Ready, node.Readiness == FenceReadiness.NotReady),
                string.Join('\n', (node.Levels ?? []).Select(Proven)),
                Screen.Text(node.Because ?? ""));
        }

        console.Write(table);
        foreach (FencePathDocument path in ways ? nodes.SelectMany(node => node.Paths) : [])
        {
            console.MarkupLine(Screen.Text($"  {path.Device} from {path.From}: {(path.Sound ? "healthy" : $"{path.Failure}: {path.Detail}")}"));
        }

        foreach (FenceDrillDocument drill in nodes.Select(node => node.LastDrill).OfType<FenceDrillDocument>())
        {
            if (drill.State != FenceDrillState.Passed)
            {
                string how = drill.State == FenceDrillState.Running
                    ? $"is running: {drill.Steps[^1].Text}"
                    : $"failed while {Words.Of(drill.Phase)}: {drill.Cause}; {drill.Remedy}";
                console.MarkupLine(Screen.Text($"{drill.Node}: drill {Number(drill.Id)} of level {Number(drill.Level)} {how}"));
            }
        }
    }

    private static string Proven(FenceLevelProofDocument level) =>
        $"level {Number(level.Level)}: {level.ProvenAt?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "never"}";

    private static IEnumerable<string> Lines(FenceDeviceDocument device)
    {
        FenceDeviceSpec spec = device.Device;
        yield return $"targets: {Of(spec.Targets)}; used for {(device.UsedFor.Count == 0 ? "no node" : string.Join(", ", device.UsedFor))}";
        yield return $"level {Number(spec.Level ?? 1)}{(spec.Disabled ? ", disabled" : "")}";
        foreach ((string name, string value) in spec.Parameters)
        {
            yield return $"{name} = {value}";
        }

        foreach ((string target, IReadOnlyList<string> plugs) in spec.Plugs)
        {
            yield return $"plugs of {target}: {string.Join(", ", plugs)}";
        }

        foreach ((string target, long delay) in spec.TargetDelaysMs)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"delay of {target}: {delay} ms");
        }

        (string Name, long? Value, string Unit)[] numbers =
        [
            ("delay", spec.DelayBaseMs, " ms"), ("maximum delay", spec.DelayMaxMs, " ms"), ("off timeout", spec.OffTimeoutMs, " ms"), ("on timeout", spec.OnTimeoutMs, " ms"),
            ("status timeout", spec.StatusTimeoutMs, " ms"), ("tries", spec.Tries, ""), ("concurrency", spec.Concurrency, ""), ("probed every", spec.ProbeEveryMs, " ms"),
        ];
        foreach ((string name, long? value, string unit) in numbers.Where(number => number.Value is not null))
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"{name}: {value}{unit}");
        }
    }

    private static string Of(FenceTargetsDocument? targets)
    {
        if (targets is null)
        {
            return "nobody";
        }

        string?[] ways =
        [
            targets.Names.Count > 0 ? string.Join(", ", targets.Names) : null,
            targets.Pattern is { } pattern ? $"/{pattern}/" : null,
            targets.Labels.Count > 0 ? "label:" + string.Join(',', targets.Labels.Select(label => $"{label.Key}={label.Value}")) : null,
            targets.ListedByDevice ? "listed by the device" : null,
        ];
        return string.Join(" or ", ways.Where(way => way is not null));
    }

    private static string Number<T>(T number)
        where T : IFormattable => number.ToString(null, CultureInfo.InvariantCulture);
}
