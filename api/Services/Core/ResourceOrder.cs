using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>
/// An action that the shell is to carry out and answer, once. It begins only after the service's previous action has ended or was
/// killed, also if a former supervisor began that one. None succeeds while a killed start may still take effect.
/// </summary>
/// <param name="Service">The service's name.</param>
/// <param name="Resource">What it acts on.</param>
/// <param name="Action">What it does.</param>
/// <param name="CheckEveryMs">The service's pause between checks.</param>
public sealed record ResourceOrder(string Service, ResourceSpec Resource, ResourceAction Action, long CheckEveryMs)
{
    /// <summary>The resources that start before this one, and may run while it is stopped.</summary>
    public IReadOnlyList<ResourceSpec> Earlier { get; init; } = [];

    /// <summary>Whether this node neither holds the service nor may run it. A name may mean something else here.</summary>
    public bool IsForeign { get; init; }

    /// <summary>Whether this node does not hold the service, so that no supervisor can have left it running here.</summary>
    public bool IsStandby { get; init; }

    /// <summary>Whether it was added while the service ran, so that nothing but a recorded start can have begun it.</summary>
    public bool IsAdded { get; init; }

    /// <summary>Whether it probes a resource again that is known as stopped. Only a sign of a copy then counts.</summary>
    public bool IsLook { get; init; }

    /// <summary>Whether it is the holder's first probe, which takes over from a former supervisor or an operator.</summary>
    public bool IsTakeover { get; init; }

    /// <summary>This node's name in the cluster; null if it is not known.</summary>
    public string? Node { get; init; }
}

public enum ResourceAction
{
    /// <summary>A check that takes missing prerequisites, such as an unmounted disk, for a stopped resource.</summary>
    Probe,
    Start,
    Check,
    Stop,
}
