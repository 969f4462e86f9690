using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl disk init|list|dump|message DEV</c>: poison-pill devices, without a daemon.</summary>
internal sealed class DiskCommand(CommonOptions common, CliConsole console)
{
    private static readonly string[] s_actions = ["test", "reset", "off"];

    private readonly Argument<string[]> _devices = new("DEVICE") { Description = "All devices of one set.", Arity = ArgumentArity.OneOrMore };

    private readonly Argument<string> _device = new("DEVICE") { Description = "A poison-pill device." };

    private readonly Option<string> _cluster = new("--cluster") { Description = "The cluster's id, as in clusterd.yaml.", Required = true };

    private readonly Option<int> _slots = new("--slots")
    {
        Description = "Number of slots, one for each node id from 1 to this value.",
        DefaultValueFactory = static _ => PillDisk.DefaultSlots,
    };

    private readonly DurationOption _readTimeout = new("--read-timeout")
    {
        Description = "Seconds that a node may keep running while it can't read a majority of the devices.",
        DefaultValueFactory = static _ => PillDisk.DefaultReadTimeout.TotalSeconds,
    };

    private readonly Option<bool> _force = new("--force") { Description = "Erase the devices even if they are in use as poison-pill devices." };

    private readonly Option<string> _node = new("--node") { Description = "The node to send the message to.", Required = true };

    private readonly Option<string> _action = new("--action") { Description = "test (the node only records that it read the message), reset or off.", DefaultValueFactory = static _ => "test" };

    private readonly Option<string> _confirm = new("--yes") { Description = "With reset and off: repeat the node's name to confirm.", HelpName = "NODE" };

    public Command Build()
    {
        var init = new Command("init", "Initialize all devices of one set together. ERASES their contents.") { _devices, _cluster, _slots, _readTimeout, _force };
        init.SetAction(result => Guard(() => Init(result)));
        var list = new Command("list", "Show which nodes monitor a device, and the messages on it.") { _device };
        list.SetAction(result => Guard(() => List(result, all: false)));
        var dump = new Command("dump", "Show every slot of a device, including damaged and empty ones.") { _device };
        dump.SetAction(result => Guard(() => List(result, all: true)));
        _action.AcceptOnlyFromAmong(s_actions);
        var message = new Command("message", "Write a message for a node's current incarnation to all devices of a set.") { _devices, _node, _action, _confirm };
        message.SetAction((result, _) => MessageAsync(result));
        return new Command("disk", "Manage poison-pill devices, offline. 'list' and 'dump' are read-only.") { init, list, dump, message };
    }

    private int Init(ParseResult result)
    {
        Guid set = PillDisk.Initialise(
            result.GetValue(_devices)!, result.GetValue(_cluster)!, result.GetValue(_slots), _readTimeout.Read(result), result.GetValue(_force));
        console.Out.WriteLine(result.GetValue(common.Json)
            ? new JsonObject { ["set"] = set.ToString() }.ToJsonString()
            : $"{string.Join(", ", result.GetValue(_devices)!)}: ready for {result.GetValue(_cluster)}, set {set}");
        return ExitCode.Ok;
    }

    private int List(ParseResult result, bool all)
    {
        PillDiskReport report = PillDisk.Inspect(result.GetValue(_device)!);
        PillSlotReport[] slots =
        [
            .. report.Slots.Where(slot => all || slot.Node.Length > 0 || slot.Action != PillAction.None || slot.OwnerDamaged || slot.MessageDamaged),
        ];
        if (result.GetValue(common.Json))
        {
            console.Out.WriteLine(PillJson.Of(report with { Slots = slots }));
            return ExitCode.Ok;
        }

        console.Out.WriteLine(Text(
            $"{report.Path}: cluster {Words.Safe(report.Cluster)}, device {report.Index} of {report.Count} of set {report.Set}, {report.Slots.Count} slots, read timeout {report.ReadTimeout.TotalSeconds:0.###} s"));
        foreach (PillSlotReport slot in slots)
        {
            console.Out.WriteLine(Text($"{slot.Slot,4}  {Owner(slot)}; {Message(slot)}"));
        }

        return ExitCode.Ok;
    }

    private async Task<int> MessageAsync(ParseResult result)
    {
        string node = result.GetValue(_node)!;
        PillAction action = Enum.Parse<PillAction>(result.GetValue(_action)!, ignoreCase: true);
        if (action != PillAction.Test && result.GetValue(_confirm) != node)
        {
            throw new CliException(ExitCode.Usage, $"This message stops {node}. Add --yes {node} to confirm, or use 'clusterctl fence' to fence it through the cluster.");
        }

        string[] devices = result.GetValue(_devices)!;
        IReadOnlyList<(string Path, string Trouble)> left = await PillDisk.LeaveAsync(devices, node, action, "clusterctl").ConfigureAwait(false);
        foreach ((string path, string trouble) in left)
        {
            await console.Out.WriteLineAsync(Words.Safe(trouble.Length == 0 ? $"{path}: written" : $"{path}: {trouble}")).ConfigureAwait(false);
        }

        return left.All(each => each.Trouble.Length == 0) ? ExitCode.Ok : ExitCode.Refused;
    }

    private static string Owner(PillSlotReport slot) =>
        slot.OwnerDamaged ? "DAMAGED"
        : slot.Node.Length == 0 ? "unused"
        : slot.Life == 0 ? $"{Words.Safe(slot.Node)}, no active incarnation"
        : ExposedGuard.Read(slot.Guard) != WatchdogExposure.None
            ? Text($"{Words.Safe(slot.Node)}, incarnation {slot.Life}, not ready for self-fencing, has read message {slot.Read}")
        : Text($"{Words.Safe(slot.Node)}, incarnation {slot.Life}, stops within {slot.Guard.TotalSeconds:0.###} s, has read message {slot.Read}");

    private static string Message(PillSlotReport slot) =>
        slot.MessageDamaged ? "message DAMAGED or half written"
        : slot.Action == PillAction.None ? "no message"
        : Text($"message {slot.Sequence}: {Words.Of(slot.Action)} for incarnation {slot.For}, from {Words.Safe(slot.Sender)}");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static int Guard(Func<int> action)
    {
        try
        {
            return action();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or PoisonPillException)
        {
            throw new CliException(ExitCode.Usage, $"{char.ToUpperInvariant(error.Message[0])}{error.Message[1..]}.");
        }
    }
}
