using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl device add|set|apply|remove|list|show|probe|list-targets|metadata</c>.</summary>
internal sealed class DeviceCommand(CommonOptions common, CliConsole console)
{
    // A silent device takes a probe's whole 10 s for each target, after the daemon's own probe that is under way.
    private static readonly TimeSpan s_deviceDeadline = TimeSpan.FromMinutes(2);

    private const string Path = "/v1/fencing/devices";

    public Command Build() => new("device", "Show and change the cluster's fence devices.")
    {
        Change("add", "Add a fence device, validated against its agent's metadata. The device is not contacted.", isNew: true),
        Change("set", "Change a fence device. Omitted options keep their values.", isNew: false),
        new ApplyCommand(common, console).Build(),
        Remove(),
        List(),
        Show(),
        Probe(),
        ListTargets(),
        Metadata(),
    };

    private Command Change(string verb, string description, bool isNew)
    {
        Argument<string> name = Name();
        var options = new DeviceOptions();
        Option<bool> dry = new("--dry-run", "-n") { Description = "Change nothing; only validate and report problems." };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command(verb, description) { name, dry, who };
        options.AddTo(command);
        command.SetAction(async (result, cancellation) =>
        {
            string device = result.GetRequiredValue(name);
            using ApiClient api = common.Connect(result, console);
            (FenceDeviceSpec former, ulong version) = isNew ? (new FenceDeviceSpec(), 0UL) : await FormerAsync(api, device, cancellation).ConfigureAwait(false);
            var body = new FenceDeviceRequest { Who = CommonOptions.Who(result, who, console), BasedOn = version, Device = options.Apply(result, former) };
            (FenceDeviceChange change, string text) = await api.SendAsync(
                HttpMethod.Put,
                $"{Path}/{Uri.EscapeDataString(device)}?dryRun={(result.GetValue(dry) ? "true" : "false")}",
                body,
                ApiJson.Default.FenceDeviceRequest,
                ApiJson.Default.FenceDeviceChange,
                cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), change));
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task<(FenceDeviceSpec Former, ulong Version)> FormerAsync(ApiClient api, string device, CancellationToken cancellation)
    {
        (FenceDeviceDocument present, _) = await api.GetAsync(
            $"{Path}/{Uri.EscapeDataString(device)}", ApiJson.Default.FenceDeviceDocument, cancellation).ConfigureAwait(false);
        return present.Source == FenceDeviceSource.Cluster
            ? (present.Device, present.Version)
            : throw new CliException(
                ExitCode.Refused, $"Fence device {device} is defined in the answering daemon's configuration file. Change it there, or add it to the cluster with 'clusterctl device add'.");
    }

    private Command Remove()
    {
        Argument<string> name = Name();
        Option<string?> who = CommonOptions.WhoOption();
        Option<bool> yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };
        var command = new Command("remove", "Remove a fence device. The topology must not refer to it.") { name, who, yes, new DryRunOption() };
        command.SetAction(async (result, cancellation) =>
        {
            string device = result.GetRequiredValue(name);
            using ApiClient api = common.Connect(result, console);
            string by = CommonOptions.Who(result, who, console);
            await TypedConfirmation.AskAsync(
                console, device, $"If a node that only {device} can fence fails, its locks will wait for an operator.", TypedConfirmation.IsWaived(result, yes), cancellation, "the device's name").ConfigureAwait(false);
            (FenceDeviceRemoval removal, string text) = await api.DeleteAsync(
                $"{Path}/{Uri.EscapeDataString(device)}?who={Uri.EscapeDataString(by)}", ApiJson.Default.FenceDeviceRemoval, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => console.Out.WriteLine($"Removed fence device {removal.Name}."));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command List()
    {
        var command = new Command("list", "List the fence devices and the nodes that each is used for.");
        var options = new ListOptions<FenceDeviceDocument>(command, ListKinds.Devices, "Only devices used for this node.");
        command.SetAction(async (result, cancellation) =>
        {
            ListFilter filter = options.Read(result);
            using ApiClient api = common.Connect(result, console);
            (FenceDeviceList list, string text) = await api.GetListAsync(Path, ApiJson.Default.FenceDeviceList, cancellation).ConfigureAwait(false);
            text = filter.IsEmpty ? text : JsonSerializer.Serialize(
                new FenceDeviceList([.. filter.Apply(ListKinds.Devices, list.Devices)]), AnswerJson.Of(ApiJson.Default.FenceDeviceList));
            common.Show(result, console, text, () => options.Write(result, console, list.Devices, (rows, isBrief) =>
                FencingScreen.Write(console.Rich(), new FenceDeviceList(rows), isBrief, withProbes: isBrief || !filter.IsEmpty)));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Show()
    {
        Argument<string> name = Name();
        var command = new Command("show", "Show one fence device. Secrets are shown as their references.") { name };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (FenceDeviceDocument device, string text) = await api.GetAsync(
                $"{Path}/{Uri.EscapeDataString(result.GetRequiredValue(name))}", ApiJson.Default.FenceDeviceDocument, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), device));
            return ExitCode.Ok;
        });
        return command;
    }

    /// <summary>The daemon may wait for a probe that is under way, and for a listing, and then probes one target after the other.</summary>
    private static async Task AllowForDeviceAsync(ApiClient api, string name, CancellationToken cancellation)
    {
        (FenceDeviceDocument device, _) = await api.GetAsync(
            $"{Path}/{Uri.EscapeDataString(name)}", ApiJson.Default.FenceDeviceDocument, cancellation).ConfigureAwait(false);
        TimeSpan each = TimeSpan.FromMilliseconds(device.Device.StatusTimeoutMs ?? device.Device.OffTimeoutMs ?? 0);
        api.Deadline = s_deviceDeadline + (each * Math.Min(device.UsedFor.Count + 2, 100));
    }

    private Command Probe()
    {
        Argument<string> name = Name();
        Option<string?> target = new("--target", "-t") { Description = "Probe only the path to this node.", HelpName = "NODE" };
        var command = new Command("probe", "Probe a fence device now, from the answering node, without affecting any target. Exits with 1 if a path is broken.") { name, target };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            await AllowForDeviceAsync(api, result.GetRequiredValue(name), cancellation).ConfigureAwait(false);
            string query = result.GetValue(target) is { } node ? $"?target={Uri.EscapeDataString(node)}" : "";
            (FenceProbeDocument probe, string text) = await api.PostAsync(
                $"{Path}/{Uri.EscapeDataString(result.GetRequiredValue(name))}/probe{query}", ApiJson.Default.FenceProbeDocument, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), probe));
            return probe.Paths.Count > 0 && probe.Paths.All(path => path.Sound) ? ExitCode.Ok : ExitCode.Refused;
        });
        return command;
    }

    private Command ListTargets()
    {
        Argument<string> name = Name();
        var command = new Command("list-targets", "Query a fence device for its targets, from the answering node.") { name };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            await AllowForDeviceAsync(api, result.GetRequiredValue(name), cancellation).ConfigureAwait(false);
            (FenceTargetListDocument list, string text) = await api.GetAsync(
                $"{Path}/{Uri.EscapeDataString(result.GetRequiredValue(name))}/targets", ApiJson.Default.FenceTargetListDocument, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), list));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Metadata()
    {
        Argument<string?> agent = new("agent")
        {
            Description = "A fencing plug-in, or one program of a plug-in: ipmi, exec:fence_apc. Omit to list all plug-ins.",
            HelpName = "AGENT",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("metadata", "Show a fencing plug-in's parameters and capabilities.") { agent };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            string text;
            if (result.GetValue(agent) is { } one)
            {
                (FenceAgentDocument about, text) = await api.GetAsync(
                    $"/v1/fencing/agents/{Uri.EscapeDataString(one)}", ApiJson.Default.FenceAgentDocument, cancellation).ConfigureAwait(false);
                common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), about));
            }
            else
            {
                (FenceAgentList list, text) = await api.GetAsync("/v1/fencing/agents", ApiJson.Default.FenceAgentList, cancellation).ConfigureAwait(false);
                common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), list));
            }

            return ExitCode.Ok;
        });
        return command;
    }

    private static Argument<string> Name() => new("device") { Description = "The device's name.", HelpName = "DEVICE" };
}
