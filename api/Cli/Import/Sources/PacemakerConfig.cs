using System.Xml.Linq;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>What the CIB, or a list of pcs commands, says of nodes, fencing and resources.</summary>
internal sealed class PacemakerConfig(Place place, bool isCib)
{
    public const int MaxDevices = 1024;
    public const int MaxLevels = 4096;
    public const int MaxParameters = 120;

    public Place Place => place;

    /// <summary>Whether it is the whole configuration. pcs commands may lack properties, attributes and levels.</summary>
    public bool IsCib => isCib;

    public SettingBag Properties { get; } = new(place);

    public List<PacemakerNode> Nodes { get; } = [];

    public List<StonithDevice> Devices { get; } = [];

    public List<StonithLevel> Levels { get; } = [];

    /// <summary>The document of <see cref="Resources"/> and <see cref="Constraints"/>; null without a CIB.</summary>
    public CibDocument? Document { get; init; }

    /// <summary>The outermost resources, except fence devices and those that the kernel's lock manager replaces.</summary>
    public List<XElement> Resources { get; } = [];

    /// <summary>All constraints but the locations of fence devices.</summary>
    public List<XElement> Constraints { get; } = [];

    public void Add(StonithDevice device)
    {
        if (Devices.Exists(other => other.Id == device.Id))
        {
            throw device.Place.Error($"fence device {device.Id} is defined twice. Remove one definition.");
        }

        Devices.Add(Devices.Count < MaxDevices
            ? device
            : throw device.Place.Error($"there are more than {MaxDevices} fence devices, the limit of a cluster."));
    }

    public void Add(StonithLevel level) => Levels.Add(
        level.Index is < 1 or > 9 ? throw level.Place.Error("a fencing level needs an index from 1 to 9.")
        : level.Devices.Count == 0 || !level.Devices.All(Setting.IsName)
            ? throw level.Place.Error("a fencing level needs the names of its devices, separated by commas.")
        : Levels.Count >= MaxLevels ? throw level.Place.Error($"there are more than {MaxLevels} fencing levels, the limit.")
        : level);
}

/// <summary>A cluster node. Its attributes are null if they can't be known, because rules choose them.</summary>
internal sealed record PacemakerNode(string Name, string Id, Place Place, SettingBag? Attributes);

/// <summary>A resource of class <c>stonith</c>.</summary>
internal sealed record StonithDevice(string Id, string Agent, Place Place)
{
    public SettingBag Parameters { get; init; } = new(Place);

    public SettingBag Meta { get; init; } = new(Place);

    public List<StonithOperation> Operations { get; } = [];

    /// <summary>The nodes that a location constraint keeps from using it.</summary>
    public HashSet<string> BannedOn { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Why its parameters can't be known; null if they can.</summary>
    public string? Doubt { get; init; }
}

/// <summary>An operation of a device, such as <c>monitor</c>.</summary>
internal sealed record StonithOperation(string Name, Place Place)
{
    public SettingBag Options { get; } = new(Place);
}

internal enum LevelTarget
{
    Name,
    Pattern,
    Attribute,
}

/// <summary>A fencing level. Its target is a node's name, a pattern, or an attribute's <c>NAME=VALUE</c>.</summary>
internal sealed record StonithLevel(int Index, LevelTarget Kind, string Target, IReadOnlyList<string> Devices, Place Place);
