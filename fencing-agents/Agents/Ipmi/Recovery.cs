namespace Cluster.Fencing.Ipmi;

/// <summary>What may help after a step failed.</summary>
internal enum Recovery
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>The same command again, in the same session.</summary>
    Repeat,

    /// <summary>The same command, after the session was raised to the configured privilege level.</summary>
    Raise,

    /// <summary>A new session.</summary>
    Reconnect,
}
