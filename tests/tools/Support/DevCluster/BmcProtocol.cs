namespace Cluster.Tests.DevCluster;

/// <summary>What BMCs speak.</summary>
public enum BmcProtocol
{
    /// <summary>IPMI 2.0.</summary>
    Ipmi,

    /// <summary>Redfish over TLS, with a pinned certificate.</summary>
    Redfish,
}
