using System.Net;

namespace Cluster.Tests.DevCluster;

/// <summary>A kind of BMC that the caller supplies in place of the IPMI simulators.</summary>
/// <param name="Agent">The fence agent that talks to it.</param>
/// <param name="Description">Its name in reports.</param>
/// <param name="StartAsync">Starts one for a node. It must start the process before its first await.</param>
public sealed record BmcModel(
    string Agent, string Description, Func<IPEndPoint, NodeDefinition, BmcTrouble, Task<BmcProcess>> StartAsync);
