using System.Net;

namespace Cluster.Tests.BmcSimulator;

/// <summary>How a simulated BMC is set up.</summary>
public sealed record BmcOptions
{
    /// <summary>The address it listens at.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>Its UDP port there; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>Its users.</summary>
    public required IReadOnlyList<BmcUser> Users { get; init; }

    /// <summary>What it switches.</summary>
    public required IPowerSwitch Power { get; init; }

    /// <summary>The system's GUID as it stands in its answers: sixteen bytes, zeros for a BMC that has none.</summary>
    public IReadOnlyList<byte> Guid { get; init; } = "simulated-bmc-01"u8.ToArray();

    /// <summary>Whether the GUID is told in the session set-up too, and not only when it is asked for.</summary>
    public bool GuidInSetup { get; init; } = true;

    /// <summary>The FRU inventory; empty for a BMC without one.</summary>
    public IReadOnlyList<byte> Inventory { get; init; } = [];

    /// <summary>The cipher suites it agrees to, of 3 and 17.</summary>
    public IReadOnlyList<int> Suites { get; init; } = [3, 17];

    /// <summary>How many sessions it can hold, half-open ones included.</summary>
    public int Slots { get; init; } = int.MaxValue;

    /// <summary>The BMC key K_g; empty when it has none.</summary>
    public IReadOnlyList<byte> BmcKey { get; init; } = [];
}
