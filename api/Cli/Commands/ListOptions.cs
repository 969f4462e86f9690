using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands;

/// <summary>
/// The filters of a list, and its summary in a large cluster. They are applied here: the summary needs the whole list, and a
/// daemon of an older release would ignore them.
/// </summary>
internal sealed class ListOptions<T>
{
    private const int MaxRows = 20;

    private readonly ListKind<T> _kind;
    private readonly Option<bool> _all = new("--all") { Description = "Do not shorten or reorder the list of a large cluster." };
    private readonly Option<bool> _problems = new("--problems");
    private readonly Option<string?> _state = new("--state") { HelpName = "STATES" };
    private readonly MatchOption _match;
    private readonly MatchOption? _node;
    private readonly Option<string?>? _label;

    /// <param name="command">Takes the options.</param>
    /// <param name="kind">The list.</param>
    /// <param name="byNode">The description of <c>--node</c>; null if the list has no such filter.</param>
    public ListOptions(Command command, ListKind<T> kind, string? byNode = null)
    {
        _kind = kind;
        _problems.Description = $"Only {kind.Noun} with which something is wrong.";
        _state.Description = $"Only {kind.Noun} in these states, separated by commas: {string.Join(", ", kind.States)}.";
        _match = new($"Only {kind.Noun} with this name.");
        _node = byNode is null ? null : new(byNode, "--node");
        _label = kind.LabelsOf is null
            ? null
            : new("--with-label") { Description = $"Only {kind.Noun} with this label.", HelpName = "KEY=VALUE" };
        foreach (Option option in new Option?[] { _problems, _state, _match, _node, _label, _all }.OfType<Option>())
        {
            command.Add(option);
        }
    }

    /// <param name="result">The command line.</param>
    /// <param name="named">The one item that an argument names; null if there is none.</param>
    /// <exception cref="CliException">A value is invalid.</exception>
    public ListFilter Read(ParseResult result, string? named = null)
    {
        var filter = new ListFilter(result.GetValue(_problems), Value(_match), Value(_state), Value(_node), Value(_label));
        if (filter.Fault(_kind) is var (name, value, remedy))
        {
            string option = name == "label" ? _label!.Name : $"--{name}";
            throw new CliException(ExitCode.Usage, $"{option} '{Words.Safe(value)}' is invalid; {remedy}.");
        }

        return named is null || filter.IsEmpty
            ? filter
            : throw new CliException(ExitCode.Usage, $"Filters apply to the list. Omit them, or omit '{Words.Safe(named)}'.");

        string? Value(Option<string?>? option) => option is null ? null : result.GetValue(option);
    }

    /// <summary>Rows are left out only on a terminal, so that a pipe into grep misses none.</summary>
    /// <param name="result">The command line.</param>
    /// <param name="console">Takes the text.</param>
    /// <param name="all">The whole list.</param>
    /// <param name="table">Writes rows; the flag asks it to shorten long cells.</param>
    /// <param name="isStale">Whether the states are only the last known ones.</param>
    public void Write(
        ParseResult result, CliConsole console, IReadOnlyList<T> all, Action<IReadOnlyList<T>, bool> table, bool isStale = false)
    {
        ListFilter filter = Read(result);
        T[] rows = [.. filter.Apply(_kind, all)];
        if (rows.Length == 0 && !filter.IsEmpty)
        {
            console.Out.WriteLine($"No {_kind.Noun} match the filter; the whole list has {all.Count}.");
            return;
        }

        if (result.GetValue(_all) || !LargeCluster.AreMany(all.SelectMany(_kind.NodesOf)))
        {
            table(rows, false);
            return;
        }

        string count = filter.IsEmpty ? $"{all.Count}" : $"{rows.Length} of {all.Count}";
        console.Out.WriteLine($"{_kind.Noun} ({count}){(isStale ? ", last known" : "")}: {_kind.Tally(rows)}");
        console.Out.WriteLine();
        int limit = filter.IsEmpty && console.Height > 0 ? MaxRows : rows.Length;
        table([.. _kind.WorstFirst(rows).Take(limit)], true);
        if (rows.Length > limit)
        {
            console.Out.WriteLine($"{rows.Length - limit} more are not shown; use --problems, --state, --match or --all");
        }
    }
}
