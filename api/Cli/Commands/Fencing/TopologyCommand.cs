using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl topology show|set|clear</c>.</summary>
internal sealed class TopologyCommand(CommonOptions common, CliConsole console)
{
    private const string Path = "/v1/fencing/topology";

    public Command Build() => new("topology", "Show and change the fence devices in each node's fencing levels.")
    {
        Show(),
        Set(),
        Clear(),
    };

    private Command Show()
    {
        var command = new Command("show", "Show the configured topology and each node's resulting levels.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (FenceTopologyDocument topology, string text) = await api.GetAsync(Path, ApiJson.Default.FenceTopologyDocument, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), topology));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Set()
    {
        Argument<string> targets = Targets();
        Argument<string[]> levels = new("levels")
        {
            Description = "Each level with its devices, all of which must succeed: 1=bmc-n1 2=pdu-a,pdu-b.",
            HelpName = "LEVEL=DEVICES",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("set", "Replace the fencing levels of the given nodes.") { targets, levels, who, new DryRunOption() };
        command.SetAction((result, cancellation) => ChangeAsync(
            result,
            result.GetRequiredValue(targets),
            [.. DeviceOptions.Pairs(result.GetRequiredValue(levels), "LEVEL=DEVICES").Select(pair => (Level(pair.Key), DeviceOptions.Split(pair.Value)))],
            who,
            cancellation));
        return command;
    }

    private Command Clear()
    {
        Argument<string> targets = Targets();
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("clear", "Remove the given nodes' topology entry, so that their devices' own levels apply.") { targets, who, new DryRunOption() };
        command.SetAction((result, cancellation) => ChangeAsync(result, result.GetRequiredValue(targets), [], who, cancellation));
        return command;
    }

    private async Task<int> ChangeAsync(
        ParseResult result, string targets, IReadOnlyList<(int Level, string[] Devices)> levels, Option<string?> who, CancellationToken cancellation)
    {
        FenceTargetsDocument wanted = Read(targets);
        using ApiClient api = common.Connect(result, console);
        (FenceTopologyDocument present, _) = await api.GetAsync(Path, ApiJson.Default.FenceTopologyDocument, cancellation).ConfigureAwait(false);
        FenceTopologyEntry[] others = [.. present.Levels.Select(entry => Without(entry, wanted)).OfType<FenceTopologyEntry>()];
        if (levels.Count == 0 && others.SequenceEqual(present.Levels))
        {
            throw new CliException(ExitCode.Refused, $"The topology has no entry for '{targets}'. See 'clusterctl topology show'.");
        }

        var body = new FenceTopologyRequest
        {
            Who = CommonOptions.Who(result, who, console),
            BasedOn = present.Version,
            Levels = [.. others, .. levels.Select(level => new FenceTopologyEntry { Targets = wanted, Level = level.Level, Devices = level.Devices })],
        };
        (FenceTopologyDocument after, string text) = await api.SendAsync(
            HttpMethod.Put, Path, body, ApiJson.Default.FenceTopologyRequest, ApiJson.Default.FenceTopologyDocument, cancellation).ConfigureAwait(false);
        common.Show(result, console, text, () => FencingScreen.Write(console.Rich(), after));
        return ExitCode.Ok;
    }

    /// <summary><c>n1,n2</c>, <c>/regex/</c>, or <c>label:rack=7,room=a</c>.</summary>
    private static FenceTargetsDocument Read(string text) =>
        text.Length > 2 && text[0] == '/' && text[^1] == '/' ? new FenceTargetsDocument { Pattern = text[1..^1] }
        : text.StartsWith("label:", StringComparison.Ordinal) ? new FenceTargetsDocument { Labels = DeviceOptions.Pairs(DeviceOptions.Split(text["label:".Length..]), "label:") }
        : new FenceTargetsDocument { Names = [.. DeviceOptions.Split(text).Distinct().Order(StringComparer.Ordinal)] };

    /// <summary>What an entry still says when some nodes are spoken of anew; null for nothing. Entries that name a node alike add up, so it must not stay in one that it shared.</summary>
    private static FenceTopologyEntry? Without(FenceTopologyEntry entry, FenceTargetsDocument gone)
    {
        if (entry.Targets is not { } targets || !targets.Names.Intersect(gone.Names).Any())
        {
            return Same(entry.Targets, gone) ? null : entry;
        }

        FenceTargetsDocument rest = targets with { Names = [.. targets.Names.Except(gone.Names)] };
        return rest is { Names.Count: 0, Pattern: null or "", Labels.Count: 0 } ? null : entry with { Targets = rest };
    }

    private static bool Same(FenceTargetsDocument? one, FenceTargetsDocument other) =>
        one is not null
        && one.Names.SequenceEqual(other.Names)
        && (one.Pattern ?? "") == (other.Pattern ?? "")
        && one.Labels.OrderBy(pair => pair.Key, StringComparer.Ordinal).SequenceEqual(other.Labels.OrderBy(pair => pair.Key, StringComparer.Ordinal));

    private static int Level(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int level) && level is >= 1 and <= 9
        ? level
        : throw new CliException(ExitCode.Usage, $"'{text}' is not a level. Write 1 to 9, as in 1=bmc-n1 2=pdu-a,pdu-b.");

    private static Argument<string> Targets() => new("targets")
    {
        Description = "The nodes: n1,n2 by name, /REGEX/ by pattern, label:rack=7,room=a by labels. Names take precedence over patterns, and patterns over labels.",
        HelpName = "NODES",
    };
}
