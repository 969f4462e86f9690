namespace Cluster.Membership;

/// <summary>What a fence device reports about a silent node.</summary>
public enum DeviceReading
{
    /// <summary>The device failed, did not answer, or may belong to another machine.</summary>
    Unknown,

    /// <summary>At least one supply is on.</summary>
    On,

    /// <summary>Every supply is off.</summary>
    Off,

    /// <summary>The device's "off" may also stand for a suspended or missing machine.</summary>
    Ambiguous,

    /// <summary>The device does not switch power: a fabric device, a watchdog or a veto.</summary>
    NotPower,

    /// <summary>The node's crash kernel has sent its notice.</summary>
    Crashed,
}
