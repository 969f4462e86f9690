using System.Collections.ObjectModel;

namespace Cluster.Fencing;

/// <summary>A fence device as configured.</summary>
/// <param name="Name">Its unique name.</param>
/// <param name="Agent">The plug-in's word, e.g. <c>ipmi</c>.</param>
/// <param name="Targets">The names of the nodes it can fence; more may be named by the other ways of naming targets below.</param>
/// <param name="Parameters">What the plug-in needs; secrets are references such as <c>file:bmc.password</c>.</param>
/// <param name="Level">Levels are tried in ascending order, 1 to 9.</param>
public sealed record FenceDevice(
    string Name,
    string Agent,
    IReadOnlyList<string> Targets,
    IReadOnlyDictionary<string, string> Parameters,
    int Level = 1)
{
    /// <summary>The most actions that a device may be asked to carry out at once.</summary>
    public const int MostAtOnce = 1000;

    /// <summary>The most tries within one attempt.</summary>
    public const int MostTries = 20;

    /// <summary>Nodes whose whole name matches this regular expression are targets too; empty for none. It is matched without backtracking.</summary>
    public string TargetPattern { get; init; } = "";

    /// <summary>Nodes that bear all of these labels are targets too; empty for none.</summary>
    public IReadOnlyDictionary<string, string> TargetLabels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether nodes that the device itself lists by name are targets too.</summary>
    public bool TargetsListedByDevice { get; init; }

    /// <summary>What targets are called at the device, one name for each supply, where that differs from their own names.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Plugs { get; init; } = ReadOnlyDictionary<string, IReadOnlyList<string>>.Empty;

    /// <summary>How long switching off may take, all tries included; null: as long as the attempt.</summary>
    public TimeSpan? OffTimeout { get; init; }

    /// <summary>How long switching on may take; null: as long as the attempt.</summary>
    public TimeSpan? OnTimeout { get; init; }

    /// <summary>How long a reading of the power state or a probe may take; null: what the caller grants.</summary>
    public TimeSpan? StatusTimeout { get; init; }

    /// <summary>How often an action other than switching on is tried within its time; 1 to <see cref="MostTries"/>.</summary>
    public int Tries { get; init; } = 1;

    /// <summary>How many actions it carries out at once, 1 to <see cref="MostAtOnce"/>.</summary>
    public int Concurrency { get; init; } = 1;

    /// <summary>How long to wait before the first action of an operation. The leader draws it; the executor is told.</summary>
    public TimeSpan DelayBase { get; init; }

    /// <summary>What <see cref="DelayBase"/> and the random part added to it come to at most; not more than the base for no random part.</summary>
    public TimeSpan DelayMax { get; init; }

    /// <summary>How often each of its paths is probed; null: as often as all others.</summary>
    public TimeSpan? ProbeEvery { get; init; }

    /// <summary>Whether it is neither used nor probed until it is enabled again.</summary>
    public bool Disabled { get; init; }

    /// <summary>Grows with each change of the device; 0 for a device of this daemon's own file.</summary>
    public ulong Version { get; init; }

    /// <summary>Whether another device reaches the same service for another node. Set by <see cref="SharedServices"/>.</summary>
    internal bool SharesService { get; init; }

    /// <summary>How long one action may take at most, all tries included.</summary>
    /// <param name="action">Which one.</param>
    /// <param name="granted">What the caller grants.</param>
    public TimeSpan TimeFor(FenceAction action, TimeSpan granted)
    {
        var own = action switch
        {
            FenceAction.Off => OffTimeout,
            FenceAction.On => OnTimeout,
            _ => StatusTimeout,
        };
        return own is { } limit && limit < granted ? limit : granted;
    }

    /// <summary>How long a probe or a listing may take. A device that needs long to switch may need as long to answer.</summary>
    /// <param name="usual">The time for a device without timeouts of its own.</param>
    internal TimeSpan TimeForProbe(TimeSpan usual) => StatusTimeout ?? (OffTimeout > usual ? OffTimeout.Value : usual);

    /// <summary>What a target is called at the device; empty when nothing else is said.</summary>
    public IReadOnlyList<string> PlugsOf(string target) => Plugs.TryGetValue(target, out var plugs) ? plugs : [];
}
