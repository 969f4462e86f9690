using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <content>Where services go that start at the same time, or beside one that is left alone.</content>
public sealed partial class SupervisorTests
{
    [Fact]
    public void Services_that_start_together_are_spread()
    {
        string[] names = ["www1", "www2", "www3", "www4", "www5", "www6"];
        Array.ForEach(names, name => _world.DefineWww(new ServiceSpec(), name));
        _world.Run(100);

        // So the last reports, for which all of them wait, arrive together.
        N3.PausedUntil = _world.Now + 4000;
        _world.Run(15_000);

        Assert.All(_world.Machines, machine => Assert.Equal(2, machine.Extras.Count));
        Assert.Equal(["n2", "n3"], PlacementOutlook.Without(_world.View, "n1").Select(move => move.Destination).Order());
    }

    [Theory]
    [InlineData("n1 n2", "n1")]
    [InlineData("n1 n2 n3", "n1 n2", "n1 n2")]
    [InlineData("n1 n2 n3", "n1 n2", "n1")]
    public void Services_that_are_kept_apart_all_run_if_they_fit(params string[] nodes)
    {
        string[] names = [.. nodes.Select((_, at) => $"www{at}")];

        foreach ((string name, string allowed) in names.Zip(nodes))
        {
            var policies = new ServiceSpec { Nodes = allowed.Split(' '), Prefer = ["n1"], Apart = [.. names.Except([name])] };
            _world.DefineWww(policies, name);
        }

        _world.Run(15_000);

        Assert.All(_world.View.Services, service => Assert.Equal(ServiceState.Running, service.State));
    }

    [Fact]
    public void An_unmanaged_service_keeps_its_rival_away_through_a_restart_of_the_daemons()
    {
        Begin(new ServiceSpec());
        _world.DefineWww(new ServiceSpec { Nodes = ["n1"], Apart = ["web"] });
        _world.Unmanage(true);
        _world.Run(2000);
        N1.SlowProbeMs = 2500;

        _world.RestartDaemons(N1, awayMs: 2000);
        _world.Run(20_000);

        Assert.Empty(_world.Actions);
    }
}
