using System.Globalization;

namespace Cluster.Tests.DevCluster.Counters;

/// <summary>
/// What the workloads of a cluster have recorded since this was created. In each manager, each node holds a lock of its own,
/// for which all others wait.
/// </summary>
public sealed class WorkloadWatch
{
    /// <summary>Each of a workload's two loops may confirm one increment under a lock that was granted earlier.</summary>
    private const int IncrementsInFlight = 2;

    private readonly LocalCluster _cluster;
    private readonly Dictionary<string, long> _offsets = [];
    private readonly Dictionary<(string Manager, string Node), string?> _holds = [];
    private readonly Dictionary<(string Manager, string Node), int> _increments = [];
    private readonly List<(string Resource, TakeOver Grant)> _takeOvers = [];

    public WorkloadWatch(LocalCluster cluster)
    {
        _cluster = cluster;
        foreach (NodeDefinition node in cluster.Nodes)
        {
            _offsets[node.Name] = File.Exists(node.Journal) ? new FileInfo(node.Journal).Length : 0;
            foreach (string manager in Managers)
            {
                _holds[(manager, node.Name)] = HoldOf(manager, node.Name);
            }
        }
    }

    /// <summary>The lock managers, as the journals name them.</summary>
    public static IReadOnlyList<string> Managers { get; } = ["in-process", "user-space"];

    /// <summary>The first grant of a node's own lock to another node; null if there was none.</summary>
    public TakeOver? FirstTakeOver(string manager, string node)
    {
        Read();
        return _takeOvers.Where(each => each.Resource == $"home/{node}" && each.Grant.Manager == manager)
            .Select(each => each.Grant)
            .MinBy(grant => grant.At);
    }

    /// <summary>When both managers had granted a node's own lock to another node; null until then.</summary>
    public DateTime? FailedOverAt(string node)
    {
        DateTime?[] times = [.. Managers.Select(manager => FirstTakeOver(manager, node)?.At)];
        return times.All(time => time is not null) ? times.Max() : null;
    }

    /// <summary>How many of a node's own locks went to another node, or had to be taken again.</summary>
    public int LostLocks(string node) =>
        Managers.Count(manager => FirstTakeOver(manager, node) is not null || HoldOf(manager, node) != _holds[(manager, node)]);

    /// <summary>Whether a node has taken its own locks, and both managers have since granted it others.</summary>
    public bool IsWorking(string node)
    {
        Read();
        return Managers.All(manager =>
            _increments.GetValueOrDefault((manager, node)) > IncrementsInFlight && HoldOf(manager, node) is not null);
    }

    private string? HoldOf(string manager, string node)
    {
        string path = Path.Combine(_cluster.Options.Folder, $"home.{manager}.{node}");
        return File.Exists(path) ? File.ReadAllText(path) : null;
    }

    private void Read()
    {
        foreach (NodeDefinition node in _cluster.Nodes.Where(node => File.Exists(node.Journal)))
        {
            using FileStream file = new(node.Journal, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.Position = _offsets[node.Name];
            using StreamReader reader = new(file);
            string text = reader.ReadToEnd();
            int whole = text.LastIndexOf('\n') + 1;
            _offsets[node.Name] += whole;
            foreach (string[] words in text[..whole].Split('\n').Select(line => line.Split(' ')))
            {
                if (words is ["T", string manager, string resource, string token, string microseconds])
                {
                    DateTime at = DateTime.UnixEpoch.AddTicks(10 * long.Parse(microseconds, CultureInfo.InvariantCulture));
                    _takeOvers.Add((resource, new TakeOver(manager, node.Name, token, at)));
                }
                else if (words is ["C", string counter, _, _, _])
                {
                    (string, string) key = (counter[..counter.LastIndexOf('.')], node.Name);
                    _increments[key] = _increments.GetValueOrDefault(key) + 1;
                }
            }
        }
    }
}
