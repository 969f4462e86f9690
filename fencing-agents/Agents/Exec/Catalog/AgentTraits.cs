namespace Cluster.Fencing.Exec.Catalog;

/// <summary>What an agent's source shows and its metadata does not.</summary>
/// <param name="Kind">What its <c>off</c> does.</param>
internal sealed record AgentTraits(FenceAgentKind Kind)
{
    /// <summary>Why it can't prove that a node is stopped, and what to use instead; null if it can.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether it is no agent at all, and must not even be asked for its metadata.</summary>
    public bool IsOtherProgram { get; init; }

    /// <summary>Whether its "off" is a power state that the device reports, and not just anything other than "running".</summary>
    public bool ReadsPower { get; init; }

    /// <summary>What follows from its "off" before an order, unless the device overrides that.</summary>
    public AlreadyOff AlreadyOff { get; init; } = AlreadyOff.Wait;

    /// <summary>
    /// How its verbose <c>status</c> shows the hypervisor's own state: the text before each state, and the state of a machine
    /// that can't resume. Null if it does not.
    /// </summary>
    public (string Label, string Stopped)? VerboseState { get; init; }

    /// <summary>Whether it reports an unknown machine as off, whatever <c>missing_as_off</c> is set to.</summary>
    public bool TakesMissingForOff { get; init; }

    /// <summary>Whether the plug selects the machine although the agent also offers <c>port_as_ip</c>.</summary>
    public bool UsesPlug { get; init; }

    /// <summary>Whether it reads <c>nodename</c> in place of the plug.</summary>
    public bool NodeNameIsPlug { get; init; }

    /// <summary>If set, <c>nodename</c> would be taken for the hypervisor, and one of these parameters must name it.</summary>
    public string[] HostParameters { get; init; } = [];

    /// <summary>Its own parameters that select the machine and override the plug.</summary>
    public string[] Selectors { get; init; } = [];

    /// <summary>Its own timeouts, in seconds, beside those of the fence-agents library.</summary>
    public string[] Timeouts { get; init; } = [];

    /// <summary>Its parameters that it splits at commas, without trimming.</summary>
    public string[] Lists { get; init; } = [];

    /// <summary>If it fences by SCSI reservations, its parameter that names the program which reads them.</summary>
    public string? ReservationTool { get; init; }
}
