using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Holders;

/// <summary>A client process that outlives its lock server. It holds its lock until it lets go or loses power.</summary>
internal sealed class ToyClient(World world, ToyLockHolder server, int resource, long letsGoAt)
{
    private readonly int _boot = server.Machine.Boot;

    public ToyLockHolder Server => server;

    public int Resource => resource;

    public int ProcessId => (server.ProcessId * 100) + resource;

    public bool IsHolding => world.Now < letsGoAt && server.Machine.IsOn && server.Machine.Boot == _boot;

    public override string ToString() => $"client {ProcessId} of {server.Endpoint}";
}
