using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>A secret parameter. Its value is null if the input does not hold it; the origin then says where it is.</summary>
internal sealed class Secret(string? value, string origin, Place place)
{
    public string? Value => value;

    public string Origin => origin;

    public Place Place => place;
}

/// <summary>A device of the fencing file. One of Pacemaker's devices may become one for each of its targets.</summary>
internal sealed class ImportedDevice(StonithDevice source, string agent, DeviceTiming timing)
{
    public StonithDevice Source => source;

    public string Agent => agent;

    public DeviceTiming Timing => timing;

    public string Name { get; set; } = source.Id;

    /// <summary>Null for an agent that the catalog does not have.</summary>
    public FenceAgentKind? Kind { get; init; }

    /// <summary>The nodes that it may be used for.</summary>
    public HashSet<string> Targets { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Whether its parameters alone select the machine.</summary>
    public bool IsOneMachine { get; init; }

    /// <summary>Whether the device is asked which of the targets it has.</summary>
    public bool ListsTargets { get; set; }

    public SortedDictionary<string, string> Parameters { get; init; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, Secret> Secrets { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, IReadOnlyList<string>> Plugs { get; init; } = new(StringComparer.Ordinal);

    public int Level { get; set; } = 1;

    /// <summary>Among alternatives, the highest goes first.</summary>
    public int Priority { get; set; }

    public bool IsDisabled { get; set; }

    /// <summary>Whether Pacemaker switched off with it when it was asked for a reboot.</summary>
    public bool StaysOff { get; set; }
}
