using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Consensus;

namespace Cluster.Membership.Tests;

/// <summary>The waits that follow when a supervisor ends before it has released its service.</summary>
public sealed class AbandonedServiceTests
{
    [Theory]
    [InlineData(ServicePhase.Stopping, "", 200)]
    [InlineData(ServicePhase.Starting, "", 200)]
    [InlineData(ServicePhase.Running, "", null)]
    [InlineData(ServicePhase.Blocked, "", null)]
    [InlineData(ServicePhase.Stopping, "block", null)]
    [InlineData(ServicePhase.Stopping, "stop", null)]
    [InlineData(ServicePhase.Stopping, "unmanage", null)]
    [InlineData(ServicePhase.Stopping, "no standby", null)]
    public void Only_a_fence_that_brings_the_service_back_is_wanted(ServicePhase phase, string obstacle, int? seconds)
    {
        CutDriver cluster = new();
        cluster.Join(ServiceNames.SupervisorGroup, 3);
        ServiceSpec spec = ServiceRules.Normalized(new()
        {
            Resources = [new() { Name = "db", Agent = "pgsql" }],
            OnStopFailure = obstacle == "block" ? StopFailurePolicy.Block : null,
        });
        cluster.Driver.Commit(ServiceCommands.Define(ServiceProjection.Of(cluster.State, ""), "db", spec, "ann", false)!);
        ServiceDocument db = ServiceProjection.Of(cluster.State, "").Services[0];
        Report(2, phase);
        Report(obstacle == "no standby" ? 4U : 3U, ServicePhase.Stopped);
        if (obstacle is "stop" or "unmanage")
        {
            cluster.Driver.Commit(obstacle == "stop" ? ServiceCommands.Stop(db, "ann") : ServiceCommands.Unmanage(db, "ann"));
        }

        Assert.Equal(seconds, (int?)AbandonedServices.TimeoutOf(cluster.State, "db")?.TotalSeconds);

        void Report(uint node, ServicePhase own) => cluster.Driver.Commit(ServiceCommands.Report("db", node, new()
        {
            Incarnation = cluster.State.FindNode(new NodeId(node))!.Incarnation.Value,
            BasedOn = 0,
            ServiceVersion = db.Version,
            Holds = node == 2,
            Condition = new() { Phase = own, Revision = db.Definition.Revision },
        }));
    }

    [Theory]
    [InlineData(0, 0, 11)]
    [InlineData(0, 30, 41)]
    [InlineData(0, 999, 61)]
    [InlineData(100, 999, 161)]
    public void A_release_waits_for_quorum_but_not_for_ever(int busyUntil, int quorumAfter, int givenUpAt)
    {
        MonotonicTime start = default;
        ReleaseTimer timer = new(start);

        Assert.Equal(
            givenUpAt,
            Enumerable.Range(1, 999).First(
                second => timer.HasExpired(start + TimeSpan.FromSeconds(second), second <= busyUntil, second <= quorumAfter)));
    }
}
