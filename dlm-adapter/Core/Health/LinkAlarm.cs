namespace Cluster.Locks.Mastering;

/// <summary>What an introduction asks of its receiver's <see cref="Heartbeats"/>. The numbers are part of the protocol.</summary>
internal enum LinkAlarm
{
    /// <summary>The sender always tests all its links and passes no alarm on, so the receiver must test all of its own.</summary>
    Unsupported = 0,

    /// <summary>Nothing.</summary>
    None = 1,

    /// <summary>Test all links: another member has raised the alarm.</summary>
    Relayed = 2,

    /// <summary>Test all links and relay the alarm: the sender misses an acknowledgement.</summary>
    Raised = 3,
}
