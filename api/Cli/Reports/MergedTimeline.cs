using System.Globalization;
using System.Text.Json;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using static Cluster.Api.Cli.Reports.NodePart;

namespace Cluster.Api.Cli.Reports;

/// <summary>The cluster's events and all nodes' logs on one clock.</summary>
internal sealed class MergedTimeline
{
    private const int CloseClocksMs = 100;

    private static readonly TimeSpan s_commitTime = TimeSpan.FromSeconds(2);

    private readonly NodePart[] _parts;
    private readonly List<(DateTime At, bool IsSure, JsonElement Event)> _events = [];

    public MergedTimeline(IEnumerable<NodePart> parts)
    {
        _parts = [.. parts.Where(part => part.Document.Missing is null)];
        DateTime next = DateTime.MaxValue;
        foreach (JsonElement each in _parts.SelectMany(part => part.Items("history.json", "entries"))
            .DistinctBy(each => (Text(each, "id"), Text(each, "type"))).OrderByDescending(Position, StringComparer.Ordinal))
        {
            // The replicated log's order holds, whatever the clocks show.
            (DateTime at, bool isSure) = Place(each);
            at = at < next ? at : next;
            next = isSure ? at : next;
            _events.Add((at, isSure, each));
        }

        _events.Reverse();
        for (int index = 1; index < _events.Count; index++)
        {
            if (_events[index].At < _events[index - 1].At)
            {
                _events[index] = _events[index] with { At = _events[index - 1].At };
            }
        }
    }

    public static string Stamp(DateTime time) => time.ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture);

    public static string Line(string node, LogLineDocument line) => $"{Stamp(line.At)}  {node} {line.Source}: {line.Text}";

    /// <summary>The time of a fence operation's event of one kind; null if the report does not have it.</summary>
    public DateTime? TimeOf(string kind, string operation) => _events
        .Where(each => Text(each.Event, "type").EndsWith(kind, StringComparison.Ordinal)
            && Text(each.Event.GetProperty("data"), "operation") == operation)
        .Select(each => (DateTime?)each.At).FirstOrDefault();

    public IEnumerable<string> Lines() => _events
        .Select(each => (each.At, Text: $"{Stamp(each.At)}{(each.IsSure ? ' ' : '~')} event: {EventLine.What(each.Event)}"))
        .Concat(_parts.SelectMany(LinesOf)).OrderBy(each => each.At).Select(each => each.Text);

    private static IEnumerable<(DateTime At, string Text)> LinesOf(NodePart part)
    {
        HashSet<string> boots = [];
        foreach (LogLineDocument line in part.Log)
        {
            if (boots.Add(line.Boot) && boots.Count > 1)
            {
                yield return (line.At, $"{Stamp(line.At)}  {part.Name} --- new boot ---");
            }

            yield return (line.At, Line(part.Name, line));
        }
    }

    private static string Position(JsonElement entry) =>
        string.Concat(Text(entry, "id").Split('.').Select(number => number.PadLeft(20, '0')));

    /// <summary>An event has the time of an unnamed node: the one by whose clock it came just before it was first seen.</summary>
    private (DateTime At, bool IsSure) Place(JsonElement entry)
    {
        (string id, DateTime stamp) = (Text(entry, "id"), entry.GetProperty("time").GetDateTime().ToUniversalTime());
        DateTime? seen = _parts.Min(
            part => part.Document.EventsSeenAt.TryGetValue(id, out DateTime at) ? part.Corrected(at) : (DateTime?)null);
        DateTime? fitting = _parts
            .Where(part => part.Corrected(stamp).AddMilliseconds(-part.Document.ClockErrorMs - 1) <= seen)
            .Max(part => (DateTime?)part.Corrected(stamp));
        return seen - fitting <= s_commitTime ? (fitting.GetValueOrDefault(), true)
            : seen < stamp ? (seen.Value, false)
            : (stamp, _parts.All(part => Math.Abs(part.Document.ClockOffsetMs) <= CloseClocksMs));
    }
}
