namespace Cluster.Benchmarks.Services;

/// <summary>The one resource of a rig, as both systems get it. Times are in seconds; starts are timed like stops.</summary>
internal sealed record RigResource(
    string Agent, IReadOnlyList<(string Name, string Value)> Parameters, int CheckEvery, int CheckTimeout, int StopTimeout)
{
    /// <summary>With the times that the agent advises.</summary>
    public static RigResource Address { get; } = new("IPaddr2", [("ip", ServiceRig.Address), ("cidr_netmask", "24")], 10, 20, 20);
}
