using Cluster.Tests.BmcSimulator;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>A machine behind the service.</summary>
/// <param name="Id">What the service calls it.</param>
/// <param name="Power">Its power switch.</param>
public sealed record SimulatedSystem(string Id, IPowerSwitch Power)
{
    /// <summary>The UUID of its firmware; empty: the property is null.</summary>
    public string Uuid { get; init; } = "38947555-7742-3448-3784-823347823834";

    /// <summary>Its serial number.</summary>
    public string SerialNumber { get; init; } = "437XR1138R2";

    /// <summary>Who made it.</summary>
    public string Manufacturer { get; init; } = "Contoso";

    /// <summary>Its stock-keeping unit; Dell writes the service tag there.</summary>
    public string Sku { get; init; } = "8675309";

    /// <summary>What its operating system is called; empty as long as it has not told.</summary>
    public string HostName { get; init; } = "";
}
