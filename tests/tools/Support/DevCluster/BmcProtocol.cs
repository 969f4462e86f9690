namespace Cluster.Tests.DevCluster;

/// <summary>What BMCs speak.</summary>
public static class BmcProtocol
{
    /// <summary>IPMI 2.0.</summary>
    public static BmcModel? Ipmi => null;

    /// <summary>Redfish over TLS, with a pinned certificate.</summary>
    public static BmcModel Redfish { get; } = new("redfish", "the Redfish simulator", async (at, node, trouble) =>
        await RedfishSimulatorProcess.StartAsync(
            at, LocalCluster.BmcUser, LocalCluster.BmcPassword, node.Power.CommandLine, node.Folder,
            staysOn: trouble == BmcTrouble.StaysOn).ConfigureAwait(false));
}
