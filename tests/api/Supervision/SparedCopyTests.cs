using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Evidence = Cluster.Membership.Protocol.Evidence;

namespace Cluster.Api.Planning.Tests;

/// <summary>What ends the report of an unmanaged service that runs on without its supervisor and its claim.</summary>
public sealed class SparedCopyTests
{
    private readonly ServiceWorld _world = new();

    public SparedCopyTests()
    {
        _world.Define(new ServiceSpec { Prefer = ["n1"] });
        Assert.True(_world.Until(() => _world.IsRunning));
        _world.Unmanage(true);
        _world.Run(2000);
        N1.Core!.Leave(machineRunsOn: true);
        Assert.True(_world.Until(() => N1.Core.IsEmpty && _world.Web.Node is null));
        N1.Core = null;
        Assert.True(_world.Until(() => N1.Member is null));
    }

    private ServiceMachine N1 => _world.Machines[0];

    private string? Copy => ServicePlacement.CopyBeside(_world.Web, null);

    [Theory]
    [InlineData(Evidence.ObservedOff, null)]
    [InlineData(Evidence.FabricCut, "n1")]
    public void A_fence_ends_it_only_if_the_machine_is_stopped(Evidence evidence, string? copy)
    {
        Apply(new() { NodeDown = new() { Node = 1, Incarnation = N1.Incarnation, Reason = "silent" } });
        NodeRecord node = _world.NodeOf(N1);
        (node.State, node.Evidence) = (NodeLifeState.Fenced, evidence);

        Assert.Equal(copy, Copy);
        Assert.True(_world.Apply(new() { FenceConfirm = new() { Node = 1, Who = "ada" } }).Accepted || copy is null);
        Assert.Null(Copy);
    }

    [Theory]
    [InlineData("boot 0", "n1")]
    [InlineData("boot 1", null)]
    public void A_join_ends_it_only_after_a_reboot(string boot, string? copy)
    {
        Leave();

        NodeJoin join = new() { Node = 1, Name = "n1", Nonce = 999, BootId = boot, FeatureLevel = FeatureLevels.Understood };
        Apply(new() { NodeJoin = join });

        Assert.Equal(copy, Copy);
    }

    [Fact]
    public void Its_service_is_changed_only_by_force_and_removed_only_once_the_node_has_left()
    {
        ServiceSpec other = ServiceRules.Normalized(new() { Resources = [new() { Unit = "other" }] });
        Command Change(bool isForced) => ServiceCommands.Define(_world.View, "web", other, "ada", isForced)!;

        Assert.Contains("may be running on n1", _world.Apply(Change(false)).Detail, StringComparison.Ordinal);
        Assert.False(_world.Apply(ServiceCommands.Remove(_world.Web, "ada")).Accepted);
        Leave();
        Assert.False(_world.Apply(Change(false)).Accepted);
        Apply(Change(true));
        Apply(ServiceCommands.Remove(_world.Web, "ada"));
    }

    private void Leave()
    {
        _world.Run(200);
        Apply(new() { NodeLeave = new() { Node = 1, Incarnation = N1.Incarnation } });
    }

    private void Apply(Command command)
    {
        CommandOutcome outcome = _world.Apply(command);
        Assert.True(outcome.Accepted, outcome.Detail);
    }
}
