namespace Cluster.Simulation.Worlds;

/// <summary>
/// What goes wrong in a world that tests S9. Such a world has one mishap and few other faults, because S9 can't catch every
/// combination: a device that begins to mislead just as its target hangs looks like one that works.
/// </summary>
internal enum Mishap
{
    /// <summary>The world has the faults of its class.</summary>
    None,

    /// <summary>The devices work and a machine loses power: it must be fenced without an operator.</summary>
    PowerLoss,

    /// <summary>A device reports "off" from the start.</summary>
    AlwaysOff,

    /// <summary>A device begins to report "off" while its node runs.</summary>
    TurnsAlwaysOff,

    /// <summary>A device is changed to select an outlet that feeds nothing.</summary>
    UnusedPlug,

    /// <summary>An off fails, times out or is killed, and the status says "off" all the same.</summary>
    UnfinishedOff,

    /// <summary>A fabric device is added or changed at about the time that its node hangs.</summary>
    FabricChange,

    /// <summary>A device switches another machine, and no identity tells the two apart.</summary>
    OtherMachine,

    /// <summary>A device reaches another machine, which has a UUID of its own and the target's chassis serial number.</summary>
    SharedSerial,

    /// <summary>A copy of a running machine, with the same identity, asks to join.</summary>
    ExactCopy,

    /// <summary>A copy with another identity asks to join.</summary>
    OtherCopy,
}
