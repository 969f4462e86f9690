using System.Net;

namespace Cluster.Tests.DevCluster;

/// <summary>Machines with kernels of their own, on which a <see cref="LocalCluster"/>'s nodes run.</summary>
internal interface INodeMachines
{
    /// <summary>The nodes, with the addresses that they have on those machines.</summary>
    IReadOnlyList<NodeDefinition> Nodes { get; }

    /// <summary>The address at which a node's API listens on its machine.</summary>
    string ApiHost { get; }

    /// <summary>Prepares a node's machine, and returns the script that its power switch starts.</summary>
    string Prepare(NodeDefinition node);

    /// <summary>Makes a BMC on loopback reachable, and returns its address as the machines see it.</summary>
    IPEndPoint ConnectBmc(NodeDefinition node, IPEndPoint bmc);
}
