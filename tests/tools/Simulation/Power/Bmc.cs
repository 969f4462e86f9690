namespace Cluster.Simulation.Power;

/// <summary>How a power switch misbehaves.</summary>
internal enum BmcFault
{
    /// <summary>Not at all.</summary>
    None,

    /// <summary>It does not answer.</summary>
    Unreachable,

    /// <summary>It refuses the password.</summary>
    WrongPassword,

    /// <summary>It takes seconds for what takes milliseconds, perhaps longer than the attempt may last.</summary>
    Slow,

    /// <summary>It accepts "off", and the machine stays on.</summary>
    Lying,

    /// <summary>It says that all is done, does nothing, and shows no state.</summary>
    Boasting,

    /// <summary>It does what it is told, and its answer is lost.</summary>
    Mute,

    /// <summary>It does what it is told after the attempt was given up.</summary>
    Late,

    /// <summary>It acts as late, but the connection breaks right after the order: the attempt is over at once.</summary>
    BreaksOff,

    /// <summary>Now it works, now it does not.</summary>
    Flapping,

    /// <summary>Its address leads to another machine's; the agent sees that by its identity, and does nothing.</summary>
    WrongHost,

    /// <summary>It accepts "off", and another machine goes off; what it reads back is its own machine's state.</summary>
    Crossed,

    /// <summary>It reports "off" whatever happens, and accepts every order without effect.</summary>
    AlwaysOff,

    /// <summary>After "off" its status says off and the machine runs on; the agent's own verification fails.</summary>
    OffUnverified,

    /// <summary>The same, but the agent waits until it is killed.</summary>
    OffHangs,
}

/// <summary>One power switch of one machine.</summary>
internal sealed class Bmc(string name, int level, int? supply)
{
    /// <summary>The device that is configured for it.</summary>
    public string Name { get; } = name;

    /// <summary>The fencing level that uses it.</summary>
    public int Level { get; } = level;

    /// <summary>The one supply whose outlet it switches; null when it switches the whole machine.</summary>
    public int? Supply { get; } = supply;

    /// <summary>Whether, as a device of the cluster, it cuts its machine off from what it shares instead of switching it off.</summary>
    public bool CutsOff { get; init; }

    public BmcFault Fault { get; set; }

    /// <summary>Null if it answers and acts within milliseconds.</summary>
    public BmcHabits? Habits { get; set; }

    /// <summary>Asked about a suspect node, it can't tell a paused machine from one that is off.</summary>
    public bool ReportsPausedAsOff { get; set; }

    /// <summary>The machine that its cable really leads to; null for its own.</summary>
    public Machines.Machine? WiredTo { get; set; }

    /// <summary>An off has changed the status and has not stopped the machine.</summary>
    public bool IsStatusStuckOff { get; set; }

    /// <summary>Stands for the hash of its entry in the daemons' own files.</summary>
    public ulong FileVersion { get; set; } = 1;
}
