using System.Text.Json;
using Cluster.Api.Contract;
using static Cluster.Api.Cli.Reports.MergedTimeline;
using static Cluster.Api.Cli.Reports.NodePart;

namespace Cluster.Api.Cli.Reports;

/// <summary>The first page of a report: what it holds and lacks, why each node was fenced, and the near misses.</summary>
internal sealed class ReportSummary(IReadOnlyList<NodePart> parts, MergedTimeline timeline)
{
    private const int ServiceLines = 10;
    private const int KernelLines = 5;

    // A node that was cut off has an old view, so the one that has applied the most comes first.
    private readonly NodePart[] _freshest =
        [.. parts.OrderByDescending(part => part.Read("status.json", ApiJson.Default.ClusterDocument)?.Quorum.AppliedIndex)];

    public IEnumerable<string> Nodes() => parts.Select(part => part.Document).SelectMany(node => node.Gaps
        .Select(gap => $"  {gap}")
        .Prepend(node.Missing is { } why
            ? $"{node.Node}: missing: {why}"
            : $"{node.Node}: {node.Log.Count} log lines; clock {node.ClockOffsetMs:+0;-0} ms (within {node.ClockErrorMs} ms)"));

    public IEnumerable<string> Fences() => _freshest.SelectMany(part => part.Items("fence-operations.json", "operations"))
        .DistinctBy(operation => Text(operation, "id")).Where(operation => Text(operation, "kind") != "on")
        .OrderByDescending(operation => operation.GetProperty("id").GetUInt64())
        .SelectMany(Explain).DefaultIfEmpty("The nodes that answered know of no fence operation in this period.");

    public IEnumerable<string> NearMisses() => _freshest.SelectMany(part => part.Items("status.json", "nodes"))
        .SelectMany(node => Items(node, "nearMisses").Select(miss =>
            $"  {Text(miss, "at")}  {Text(node, "name")} was silent for {Text(miss, "silentMs")} ms: {Text(miss, "cause")}"))
        .Distinct().Order(StringComparer.Ordinal).DefaultIfEmpty("  none").Prepend("Near misses, with their times as recorded:");

    private IEnumerable<string> Explain(JsonElement operation)
    {
        (string id, string node) = (Text(operation, "id"), Text(operation, "node"));
        DateTime opened = timeline.TimeOf("fence-opened", id) ?? operation.GetProperty("openedAt").GetDateTime();
        DateTime ended = timeline.TimeOf("node-fenced", id)
            ?? (operation.TryGetProperty("closedAt", out JsonElement closed) ? closed.GetDateTime() : DateTime.MaxValue);
        return
        [
            $"Fence operation {id} at {Stamp(opened)}: {Text(operation, "kind")} {node}",
            $"  why: {Text(operation, "reason")} (asked by {Text(operation, "requester")})",
            .. Items(operation, "attempts").Select(each =>
                $"  attempt {Text(each, "number")}: {Text(each, "action")} from {Text(each, "executor")}, "
                + $"{Text(each, "state")}: {Text(each, "detail")}"),
            $"  evidence: {Text(operation, "evidence")}; {Text(operation, "phase")} {Text(operation, "result")}".TrimEnd(),
            .. LastLines(node, opened, ended),
            "",
        ];
    }

    private IEnumerable<string> LastLines(string node, DateTime opened, DateTime ended)
    {
        if (parts.FirstOrDefault(part => part.Name == node) is not { Document.Missing: null } victim)
        {
            return [$"  The log of {node} is missing. Make another report when it is back."];
        }

        if (victim.Log.LastOrDefault(line => line.At <= opened) is not { } last)
        {
            return [$"  {node} has no log from before that. Try an earlier --since, and check that its journal is persistent."];
        }

        // After a watchdog's reset, the next boot may begin before the evidence is recorded.
        ILookup<bool, LogLineDocument> byKernel =
            victim.Log.Where(line => line.Boot == last.Boot && line.At <= ended).ToLookup(line => line.Source == "kernel");
        return byKernel[false].TakeLast(ServiceLines).Concat(byKernel[true].TakeLast(KernelLines))
            .OrderBy(line => line.At).Select(line => $"    {Line(node, line)}").Prepend($"  the last lines of {node}:");
    }
}
