using System.Globalization;
using Cluster.Api.Cli.Import.Translation;
using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Cli.Import;

/// <summary>Writes the files that <c>clusterctl init</c>, <c>device apply</c> and <c>service apply</c> read.</summary>
internal static class ImportYaml
{
    public const string ClusterFile = "cluster.yaml";
    public const string FencingFile = "fencing.yaml";
    public const string ServicesFile = "services.yaml";

    private const int MaxCommentLines = 300;
    private const int MaxCommentLength = 400;

    private static readonly string[] s_keywords = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"];

    public static string Description(ImportedCluster cluster)
    {
        List<string> lines = [$"cluster: {Scalar(cluster.Name)}", "nodes:"];
        bool keepsIds = cluster.Nodes.All(node => node.OriginalId <= NodeRules.MaxNumber);
        foreach (ImportedNode node in cluster.Nodes)
        {
            lines.Add($"  - name: {Scalar(node.Name)}");
            Add(lines, "id", keepsIds ? node.OriginalId : null);
            lines.Add($"    addresses: {Sequence(node.Addresses)}");
            Add(lines, "votes", node.Votes == 1 ? null : node.Votes);
            AddMap(lines, "labels", node.Labels.Select(label => (label.Key, Scalar(label.Value))));
        }

        lines.AddRange(cluster.Settings.Count > 0 ? ["settings:"] : []);
        foreach (var section in cluster.Settings.GroupBy(setting => setting.Key.Split('.')[0]))
        {
            lines.Add($"  {section.Key}:");
            lines.AddRange(section.Select(setting => $"    {setting.Key.Split('.')[1]}: {Scalar(setting.Value)}"));
        }

        if (cluster.Watchdog is var (device, timeout))
        {
            string chosen = timeout is { } given ? $", timeout: {Scalar(given)}" : "";
            lines.Add($"watchdog: {{ device: {Scalar(device)}{chosen} }}");
        }

        lines.AddRange(cluster.PillDevices.Count > 0 ? [$"poisonPill: {{ devices: {Sequence(cluster.PillDevices)} }}"] : []);
        lines.Add($"fencing: {FencingFile}");

        // The file must stay small enough to be read, whatever the size of the CIB.
        List<string> notes = ImportReport.NoteLines(cluster.Notes);
        lines.AddRange(notes.Take(MaxCommentLines).Select(line => $"# {string.Concat(line.Take(MaxCommentLength))}".TrimEnd()));
        lines.AddRange(notes.Count > MaxCommentLines ? ["# ... The output of 'clusterctl import' has the whole list."] : []);
        return string.Join('\n', lines) + "\n";
    }

    public static string Fencing(ImportedCluster cluster)
    {
        List<string> lines = [cluster.Devices.Count > 0 ? "devices:" : "devices: []"];
        cluster.Devices.ForEach(device => AddDevice(lines, device, cluster));
        ImportedNode[] named = [.. cluster.Nodes.Where(node => node is { Levels.Count: > 0, IsLeftToDevices: false })];
        lines.AddRange(named.Length > 0 ? ["topology:"] : []);
        foreach (ImportedNode node in named)
        {
            lines.Add($"  - targets: {Sequence([node.Name])}");
            lines.Add("    levels:");
            lines.AddRange(node.Levels.Select(level => $"      {level.Key}: {Sequence(level.Value.Select(each => each.Name))}"));
        }

        return string.Join('\n', lines) + "\n";
    }

    public static string Services(ImportedCluster cluster)
    {
        List<string> lines = ["services:"];
        foreach ((string name, ServiceSpec service) in cluster.Services)
        {
            lines.Add($"  {Scalar(name)}:");
            lines.AddRange(service.Nodes is { } nodes ? [$"    nodes: {Sequence(nodes)}"] : []);
            lines.AddRange(service.Prefer is { } prefer ? [$"    prefer: {Sequence(prefer)}"] : []);
            lines.AddRange(service.Apart is { } apart ? [$"    apart: {Sequence(apart)}"] : []);
            Add(lines, "stopped", service.Stopped);
            Add(lines, "failback", service.Failback);
            Add(lines, "restarts", service.Restarts);
            Add(lines, "checkEvery", Time(service.CheckEveryMs));
            Add(lines, "onStopFailure", service.OnStopFailure == StopFailurePolicy.Block ? "block" : null);
            Add(lines, "noQuorum", service.NoQuorum == ServiceQuorumPolicy.Stop ? "stop" : null);
            if (service.Conditions is { } conditions)
            {
                lines.Add("    conditions:");
                lines.AddRange(conditions.Select(condition => $"      - {ConditionLine(condition)}"));
            }

            lines.Add("    resources:");
            lines.AddRange(service.Resources!.SelectMany(ResourceLines).Select(line => $"    {line}"));
        }

        return string.Join('\n', lines) + "\n";
    }

    private static string ConditionLine(ConditionSpec condition) => condition switch
    {
        { Unit: { } unit } => $"unit: {Scalar(unit)}",
        { Link: { } link } => $"link: {Scalar(link)}",
        { Ping: { } hosts } => $"ping: {Sequence(hosts)}",
        _ => $"check: {Sequence(condition.Check!)}",
    };

    private static List<string> ResourceLines(ResourceSpec resource)
    {
        List<string> lines = [$"  - name: {Scalar(resource.Name!)}"];
        Add(lines, "agent", resource.Agent);
        Add(lines, "unit", resource.Unit);
        if (resource is { Start: { } start, Stop: { } stop, Check: { } check })
        {
            lines.AddRange([$"    start: {Sequence(start)}", $"    stop: {Sequence(stop)}", $"    check: {Sequence(check)}"]);
        }

        AddMap(lines, "parameters", resource.Parameters!.Select(each => (each.Key, Scalar(each.Value))));
        AddMap(lines, "secrets", resource.Secrets!.Select(each => (each.Key, Scalar(each.Value))));
        Add(lines, "startTimeout", Time(resource.StartTimeoutMs));
        Add(lines, "stopTimeout", Time(resource.StopTimeoutMs));
        Add(lines, "checkTimeout", Time(resource.CheckTimeoutMs));
        return lines;
    }

    private static TimeSpan? Time(long? milliseconds) => milliseconds is { } count ? TimeSpan.FromMilliseconds(count) : null;

    private static void AddDevice(List<string> lines, ImportedDevice device, ImportedCluster cluster)
    {
        string[] targets = [.. cluster.Nodes.Select(node => node.Name).Where(device.Targets.Contains)];

        // A device's list has the names of its machines, so a node with another name there must be named.
        string[] named = [.. targets.Where(node => !device.ListsTargets || !device.Plugs[node].SequenceEqual([node]))];
        DeviceTiming timing = device.Timing;
        lines.Add($"  - name: {Scalar(device.Name)}");
        Add(lines, "agent", device.Agent);
        lines.AddRange(named.Length > 0 ? [$"    targets: {Sequence(named)}"] : []);
        Add(lines, "listFromDevice", device.ListsTargets ? true : null);
        Add(lines, "level", device.ListsTargets ? device.Level : null);
        AddMap(lines, "parameters", device.Parameters.Select(parameter => (parameter.Key, Scalar(parameter.Value))));
        AddMap(lines, "plugs", targets.Where(device.Plugs.ContainsKey).Select(node => (node, Sequence(device.Plugs[node]))));
        Add(lines, "delay", timing.Delay > TimeSpan.Zero ? timing.Delay : null);
        Add(lines, "delayMax", timing.DelayMax > timing.Delay ? timing.DelayMax : null);
        AddMap(lines, "delayOf", targets.Where(timing.DelayOf.ContainsKey).Select(node => (node, Scalar(timing.DelayOf[node]))));
        Add(lines, "offTimeout", timing.OffTimeout);
        Add(lines, "onTimeout", timing.OnTimeout);
        Add(lines, "statusTimeout", timing.StatusTimeout);
        Add(lines, "tries", timing.Tries);
        Add(lines, "concurrency", timing.Concurrency);
        Add(lines, "probeEvery", timing.ProbeEvery);
        Add(lines, "disabled", device.IsDisabled ? true : null);
    }

    private static void Add(List<string> lines, string key, object? value) =>
        lines.AddRange(value is null ? [] : [$"    {key}: {Scalar(value)}"]);

    private static void AddMap(List<string> lines, string key, IEnumerable<(string Key, string Yaml)> entries)
    {
        string[] written = [.. entries.Select(entry => $"      {Scalar(entry.Key)}: {entry.Yaml}")];
        lines.AddRange(written.Length > 0 ? [$"    {key}:", .. written] : []);
    }

    private static string Sequence(IEnumerable<string> items) => $"[{string.Join(", ", items.Select(Scalar))}]";

    private static string Scalar(object value) => value switch
    {
        bool truth => truth ? "true" : "false",
        TimeSpan time => time.Milliseconds == 0 ? $"{(long)time.TotalSeconds}s" : $"{(long)time.TotalMilliseconds}ms",
        string text => IsPlain(text) ? text : $"\"{string.Concat(text.Select(Escaped))}\"",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private static bool IsPlain(string text) => text.Length > 0 && char.IsAsciiLetter(text[0])
        && text.All(each => char.IsAsciiLetterOrDigit(each) || each is '.' or '_' or '-')
        && !s_keywords.Contains(text, StringComparer.OrdinalIgnoreCase);

    private static string Escaped(char each) => each is '"' or '\\' ? $"\\{each}"
        : ImportReport.IsUnprintable(each) ? $"\\u{(int)each:X4}"
        : each.ToString();
}
