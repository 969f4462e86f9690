using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>The result of an import: what the YAML files and the secret files will hold, and the notes.</summary>
internal sealed class ImportedCluster(string name, IReadOnlyList<ImportedNode> nodes, Notes notes)
{
    private readonly Dictionary<string, ImportedNode> _byName =
        nodes.ToDictionary(node => node.Name, StringComparer.OrdinalIgnoreCase);

    public string Name => name;

    public IReadOnlyList<ImportedNode> Nodes => nodes;

    public Notes Notes => notes;

    /// <summary>By keys such as <c>quorum.twoNode</c>: a text, a truth value, a number or a duration.</summary>
    public SortedDictionary<string, object> Settings { get; } = new(StringComparer.Ordinal);

    public (string Device, TimeSpan? Timeout)? Watchdog { get; set; }

    public IReadOnlyList<string> PillDevices { get; set; } = [];

    public List<ImportedDevice> Devices { get; } = [];

    public SortedDictionary<string, ServiceSpec> Services { get; } = new(StringComparer.Ordinal);

    /// <summary>The names of all secret files, including those that the operator must write.</summary>
    public HashSet<string> SecretNames { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The values of the secret files, by their names.</summary>
    public SortedDictionary<string, string> Secrets { get; } = new(StringComparer.Ordinal);

    public bool IsTwoNode => Settings.ContainsKey("quorum.twoNode");

    /// <summary>Finds a node as Pacemaker does, whatever the case.</summary>
    public ImportedNode? Find(string node) => _byName.GetValueOrDefault(node);
}

internal sealed class ImportedNode(string name, Place place)
{
    public string Name => name;

    public Place Place => place;

    /// <summary>Its number in corosync; null if that is not known.</summary>
    public uint? OriginalId { get; init; }

    public List<string> Addresses { get; } = [];

    public int Votes { get; set; } = 1;

    public SortedDictionary<string, string> Labels { get; } = new(StringComparer.Ordinal);

    /// <summary>Alternatives in the order in which they are tried; all devices of one must succeed.</summary>
    public SortedDictionary<int, List<ImportedDevice>> Levels { get; } = [];

    /// <summary>Whether the devices' own levels and lists decide, so that the topology does not name the node.</summary>
    public bool IsLeftToDevices { get; set; }
}
