using System.Collections.ObjectModel;

namespace Cluster.Fencing;

/// <summary>A node as fence devices see it.</summary>
/// <param name="Name">Its name.</param>
public sealed record FenceNode(string Name)
{
    /// <summary>What operators noted about it.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>What its own daemon says the machine is: its system's UUID, its serial numbers. Empty when it did not say.</summary>
    public IReadOnlyList<string> Identities { get; init; } = [];

    /// <summary>What is known of its present life, should it have to stop itself; null while it never had one, or nothing is known.</summary>
    public SelfFencing? SelfFencing { get; init; }
}
