using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The watchdog of the answering node's machine.</summary>
public sealed record WatchdogDocument
{
    /// <summary>The identity that its driver reports.</summary>
    public required string Identity { get; init; }

    /// <summary>After how many milliseconds without being petted it resets the machine.</summary>
    public required long TimeoutMs { get; init; }

    /// <summary>How many milliseconds ago it was petted.</summary>
    public required long SincePetMs { get; init; }

    /// <summary>The milliseconds left until it resets the machine, unless it is petted.</summary>
    public required long MarginMs { get; init; }

    /// <summary>Whether it is being petted.</summary>
    public required bool Petted { get; init; }

    /// <summary>Why it is, or why it is not.</summary>
    public required WatchdogVerdict Verdict { get; init; }

    /// <summary>How many poison-pill devices are configured; absent for none.</summary>
    public int? PillDevices { get; init; }

    /// <summary>How many of them were read recently; absent if there are none.</summary>
    public int? PillDevicesRead { get; init; }
}

/// <summary>Why a watchdog is petted, or why not.</summary>
[JsonConverter(typeof(KebabCaseConverter<WatchdogVerdict>))]
public enum WatchdogVerdict
{
    /// <summary>Petted: the node has a lease.</summary>
    HasLease,

    /// <summary>Petted: nothing on the machine can hold anything.</summary>
    HoldsNothing,

    /// <summary>Petted: the node has no lease, but reads its poison-pill devices.</summary>
    ReadsDisks,

    /// <summary>Not petted: the lease is over.</summary>
    NoLease,

    /// <summary>Not petted, never again by this process: the node was declared down.</summary>
    LostLife,

    /// <summary>Not petted: the core does not move.</summary>
    CoreStuck,

    /// <summary>Not petted, never again by this process: a poison pill was read.</summary>
    Poisoned,
}
