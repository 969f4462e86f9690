using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.History;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl history</c>: what happened, the newest first.</summary>
internal sealed class HistoryCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string?> _node = new("--node") { Description = "Only entries about this node: its membership, its fencing, nodes that it fenced, and groups with members on it.", HelpName = "NODE" };

    private readonly Option<string?> _since = new("--since") { Description = "Only newer entries: an age (90s, 30m, 2h, 7d) or a time in UTC.", HelpName = "2h|TIME" };

    private readonly Option<string?> _who = new("--who") { Description = "Only entries requested, changed or confirmed by a user whose name contains this text.", HelpName = "NAME" };

    private readonly Option<string?> _text = new("--text") { Description = "Only lines that contain this text, ignoring case.", HelpName = "TEXT" };

    private readonly Option<string?> _kind = new("--kind") { Description = "Only one kind: node, fence, group, settings, service, token, action, or history (the archive's own entries).", HelpName = "KIND" };

    private readonly Option<string?> _operation = new("--operation") { Description = "Only entries of this fence operation.", HelpName = "ID" };

    private readonly Option<string?> _evidence = new("--evidence") { Description = "Only entries with this evidence, e.g. observed-off or confirmed-by-human.", HelpName = "EVIDENCE" };

    private readonly Option<string?> _until = new("--until") { Description = "Only older entries: an age or a time in UTC.", HelpName = "2h|TIME" };

    private readonly Option<int> _limit = new("--limit", "-n") { Description = "Maximum number of entries.", DefaultValueFactory = _ => 50, HelpName = "COUNT" };

    public Command Build()
    {
        _kind.AcceptOnlyFromAmong([.. HistoryFilter.Kinds]);
        _evidence.AcceptOnlyFromAmong([.. Enum.GetValues<Evidence>().Where(each => each != Evidence.None).Select(each => Words.Of(each))]);
        _limit.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && !(int.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count > 0))
            {
                result.AddError($"--limit: '{result.Tokens[0].Value}' is not a valid number of lines. Use 1 or more.");
            }
        });
        var command = new Command("history", "Show events and fence operations, newest first: from the archive if there is one, else those that the cluster retains.")
        {
            _node, _operation, _evidence, _since, _until, _who, _text, _kind, _limit,
        };
        command.Subcommands.Add(new HistoryVerifyCommand(common, console).Build());
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        var filter = new HistoryFilter
        {
            Node = result.GetValue(_node),
            Operation = result.GetValue(_operation),
            Evidence = result.GetValue(_evidence),
            Since = result.GetValue(_since) is { } since ? SinceText.Parse(since, "--since", DateTime.UtcNow) : null,
            Until = result.GetValue(_until) is { } until ? SinceText.Parse(until, "--until", DateTime.UtcNow) : null,
            Who = result.GetValue(_who),
            Text = result.GetValue(_text),
            Kind = result.GetValue(_kind),
        };
        int limit = result.GetValue(_limit);
        using ApiClient api = common.Connect(result, console);
        HistoryListing found = await HistoryReader.ReadAsync(api, filter, limit, cancellation).ConfigureAwait(false);
        await Nodes.UnknownNode.WarnAsync(api, found.Entries.Count == 0 ? filter.Node : null, console, cancellation).ConfigureAwait(false);
        bool json = result.GetValue(common.Json);
        foreach (HistoryEntry entry in found.Entries)
        {
            console.Out.WriteLine(json ? entry.Document.GetRawText() : Line(entry));
        }

        if (!json && (found.Entries.Count == 0 || found.HasMore))
        {
            console.Out.WriteLine(
                found.Entries.Count == 0 ? "No matching entries are retained." : $"There may be older ones: --limit {2L * limit} shows more.");
        }

        if (found.ArchiveTrouble is { } trouble)
        {
            console.Error.WriteLine($"The archive is unavailable, so this shows only what the cluster retains: {trouble}.");
        }

        return ExitCode.Ok;
    }

    private static string Line(HistoryEntry entry) =>
        string.Create(CultureInfo.InvariantCulture, $"{entry.Time:yyyy-MM-dd} {EventLine.TimeFirst(entry.Document)}");
}
