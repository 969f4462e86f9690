namespace Cluster.Fencing.Redfish.Model;

/// <summary>PowerState of a system (DSP0268, Resource.PowerState). Only one of its values means that the system is stopped.</summary>
internal enum SystemPower
{
    /// <summary>The service does not say, as some do while the system starts, or says what is no power state.</summary>
    Unknown,

    On,

    Off,

    PoweringOn,

    PoweringOff,

    Paused,
}
