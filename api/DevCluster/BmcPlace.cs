using System.Net;

namespace Cluster.Tests.DevCluster;

/// <summary>Where a node's BMC is.</summary>
/// <param name="At">Its address.</param>
/// <param name="Fingerprint">The SHA-256 of its certificate; empty for one that has none.</param>
internal sealed record BmcPlace(IPEndPoint At, string Fingerprint);
