namespace Cluster.Tests.Support.Matrix;

/// <summary>The ways to break L7.</summary>
public enum Breach
{
    /// <summary>A sound node can't take a lock that nobody holds.</summary>
    LocksBlocked,

    /// <summary>The locks of a failed node, or a lock that was released, were not given to others.</summary>
    LocksNotFreed,

    /// <summary>The service runs nowhere.</summary>
    ServiceDown,

    /// <summary>The service ran on two machines at once.</summary>
    ServiceTwice,

    /// <summary>The cluster powered off a machine without a fault.</summary>
    WrongPowerOff,

    /// <summary>A command's answer was not true.</summary>
    FalseAnswer,

    /// <summary>A command did not end, or a request for a lock got no answer.</summary>
    NoAnswer,

    /// <summary>The status is healthy although something does not work.</summary>
    FalselyHealthy,

    /// <summary>The cluster needs an operator, and the status does not say what to do.</summary>
    NoWayOut,
}
