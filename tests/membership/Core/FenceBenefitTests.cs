using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Consensus;

namespace Cluster.Membership.Tests;

/// <summary>Node 2 runs two services and can't stop one of them. Only node 3 has a supervisor beside it.</summary>
public sealed class FenceBenefitTests
{
    private readonly CutDriver _cluster = new();

    private ServiceList List => ServiceProjection.Of(_cluster.State, "");

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, true)]
    [InlineData("batch", false, false)]
    [InlineData("db", false, true)]
    [InlineData("db", true, false)]
    public void The_node_is_fenced_only_if_that_helps(string onlyHere, bool isStopped, bool isFenced)
    {
        _cluster.Join(ServiceNames.SupervisorGroup, 3);
        foreach (string name in (string[])["batch", "db"])
        {
            ServiceSpec spec = ServiceRules.Normalized(
                new() { Resources = [new() { Name = name, Agent = "Dummy" }], Nodes = name == onlyHere ? ["n2"] : null });
            _cluster.Driver.Commit(ServiceCommands.Define(List, name, spec, "ann", isForced: false)!);
            Report(name, 2, ServicePhase.Running);
            Report(name, 3, ServicePhase.Stopped);
        }

        if (isStopped)
        {
            _cluster.Driver.Commit(ServiceCommands.Stop(List.Services[0], "ann"));
        }

        Report("batch", 2, ServicePhase.Blocked);

        Assert.Equal(
            isFenced ? (1, 0) : (0, 1), (_cluster.State.OpenOperations.Count, _cluster.State.DeferredOperations.Count));
    }

    private void Report(string name, uint node, ServicePhase phase)
    {
        ServiceDocument service = List.Services.Single(each => each.Name == name);
        ServiceReportRequest report = new()
        {
            Incarnation = _cluster.State.FindNode(new NodeId(node))!.Incarnation.Value,
            BasedOn = ServicePlacement.ReportOf(service, $"n{node}")?.Version ?? 0,
            ServiceVersion = service.Version,
            Holds = node == 2,
            Fence = phase == ServicePhase.Blocked,
            Condition = new() { Phase = phase, Revision = service.Definition.Revision },
        };
        _cluster.Driver.Commit(ServiceCommands.Report(name, node, report, List));
    }
}
