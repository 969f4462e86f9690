namespace Cluster.Fencing;

/// <summary>What the values of a parameter look like.</summary>
public enum FenceParameterType
{
    /// <summary>Any text on one line.</summary>
    Text,

    /// <summary>A whole number.</summary>
    Integer,

    /// <summary>
    /// A time in seconds, possibly with a fraction or a unit (<c>ms</c>, <c>s</c>, <c>m</c>). Other durations, such as
    /// <c>1m30s</c>, reach a plug-in as seconds.
    /// </summary>
    Duration,

    /// <summary>Yes or no: true, false, 1, 0, yes, no, on, off.</summary>
    Boolean,

    /// <summary>One of <see cref="FenceParameter.Choices"/>.</summary>
    Choice,
}
