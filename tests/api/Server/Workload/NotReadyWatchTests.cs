using Cluster.Api.Server.Kubernetes;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class NotReadyWatchTests : StandInCluster
{
    private NotReadyWatch _watch;
    private Worker _worker = new(1, "n1", 10, "old", []);

    public NotReadyWatchTests() => _watch = new(TimeSpan.FromSeconds(30), Time);

    [Fact]
    public async Task A_Node_is_overdue_after_the_limit_but_not_again_if_the_reboot_did_not_help()
    {
        await FailAsync();
        Assert.Equal([false, true], await LookAsync(2));

        Report("n1", "new", isReady: false);
        Assert.DoesNotContain(true, await LookAsync(5));
    }

    [Theory]
    [InlineData("old", true)]
    [InlineData("new", false)]
    public async Task A_restarted_daemon_waits_the_whole_limit_and_spares_a_boot_that_was_never_Ready(string boot, bool isDue)
    {
        await FailAsync();
        Report("n1", boot, isReady: false);
        _watch = new(TimeSpan.FromSeconds(30), Time);

        Assert.Equal([false, false, isDue, isDue], await LookAsync(4));
        Assert.Single(Server.Requests, "PATCH /api/v1/nodes/n1");
    }

    [Fact]
    public async Task An_outage_of_the_API_server_restarts_the_time()
    {
        await FailAsync();
        Contact.Failed();

        Assert.Equal([false, false, true], await LookAsync(3));
    }

    [Fact]
    public async Task The_time_runs_only_while_few_Nodes_are_NotReady()
    {
        await FailAsync();
        Report("n2", "old", isReady: false);
        Assert.DoesNotContain(true, await LookAsync(5));

        Report("n2", "old");
        Assert.Equal([false, false, true], await LookAsync(3));
    }

    [Fact]
    public async Task A_cordoned_Node_is_left_to_its_operator()
    {
        await FailAsync();
        Change("n1", """{ "spec": { "unschedulable": true } }""");

        Assert.DoesNotContain(true, await LookAsync(5));
    }

    [Theory]
    [InlineData(true, "False", "container runtime is down", 20)]
    [InlineData(true, "False", "PLEG is not healthy: pleg was last seen active 3m5s ago", 20)]
    [InlineData(true, "False", "container runtime network not ready", -1)]
    [InlineData(true, "Unknown", "Kubelet stopped posting node status.", -1)]
    [InlineData(false, "False", "container runtime is down", -1)]
    public async Task By_default_only_a_worker_without_a_daemon_and_a_runtime_is_overdue_after_five_minutes(
        bool isSilent, string status, string message, int look)
    {
        (_watch, _worker) = (new(null, Time), _worker with { IsSilent = isSilent });
        SetReady(status, message);

        Assert.Equal(look, (await LookAsync(22)).IndexOf(true));
    }

    [Fact]
    public async Task A_shutdown_is_remembered_through_a_survey_without_quorum()
    {
        _worker = _worker with { IsSilent = true, IsBetweenPods = true };
        SetReady("False", "node is shutting down");
        await LookAsync(1);
        SetReady("Unknown", "");

        Assert.Empty(_watch.Overdue([], await KubeNode.ListAsync(Api), Contact.Answered()));
        Assert.DoesNotContain(true, await LookAsync(4));
    }

    [Theory]
    [InlineData("container runtime is down", true)]
    [InlineData("node is shutting down", false)]
    public async Task A_worker_between_pods_is_overdue_once_it_is_unheard_unless_it_shut_down(string message, bool isDue)
    {
        (_watch, _worker) = (new(null, Time), _worker with { IsSilent = true, IsBetweenPods = true });
        Change("n1", $$"""{ "status": { "conditions": [{ "type": "Ready", "status": "False", "message": "{{message}}" }] } }""");
        Assert.DoesNotContain(true, await LookAsync(4));

        Change("n1", """{ "status": { "conditions": [{ "type": "Ready", "status": "Unknown" }] } }""");
        Assert.Equal([isDue], await LookAsync(1));
    }

    private async Task FailAsync()
    {
        Assert.DoesNotContain(true, await LookAsync(4));
        Report("n1", "old", isReady: false);
        Assert.Equal([false], await LookAsync(1));
    }

    /// <summary>Whether n1 is overdue, at surveys that are 15 s apart.</summary>
    private async Task<List<bool>> LookAsync(int times)
    {
        List<bool> overdue = [];
        for (; overdue.Count < times; Time.Advance(TimeSpan.FromSeconds(15)))
        {
            IReadOnlyList<KubeNode> nodes = await KubeNode.ListAsync(Api);
            Worker worker = _worker with { BootId = nodes[0].BootId };
            overdue.Add(_watch.Overdue([(worker, nodes[0])], nodes, Contact.Answered()).Length > 0);
            await nodes[0].NoteReadyAsync();
        }

        return overdue;
    }
}
