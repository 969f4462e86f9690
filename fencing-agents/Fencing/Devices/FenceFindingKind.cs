namespace Cluster.Fencing;

/// <summary>What a <see cref="FenceDeviceFinding"/> is about. Later releases may add kinds.</summary>
public enum FenceFindingKind
{
    /// <summary>Anything that an agent, a secret source or a rule for targets reports in its own words.</summary>
    Other,

    /// <summary>The device's name is missing or is used twice.</summary>
    Name,

    /// <summary>A setting that all devices have, such as the agent, the level or a timeout.</summary>
    Setting,

    /// <summary>A parameter of the device's agent.</summary>
    Parameter,
}
