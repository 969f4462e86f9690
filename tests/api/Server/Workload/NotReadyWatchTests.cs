using Cluster.Api.Server.Kubernetes;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class NotReadyWatchTests : StandInCluster
{
    private readonly NotReadyWatch _watch;

    public NotReadyWatchTests() => _watch = new(TimeSpan.FromSeconds(30), Time);

    [Fact]
    public async Task A_Node_is_overdue_after_the_limit_but_not_again_if_the_reboot_did_not_help()
    {
        await FailAsync();
        Assert.Equal([false, true], await LookAsync(2));

        Report("n1", "new", isReady: false);
        Assert.DoesNotContain(true, await LookAsync(5));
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

    private async Task FailAsync()
    {
        Assert.DoesNotContain(true, await LookAsync(4));
        Report("n1", "old", isReady: false);
        Assert.Equal([false], await LookAsync(1));
    }

    /// <summary>Whether n1 is overdue, at surveys that are 15 s apart.</summary>
    private async Task<List<bool>> LookAsync(int times)
    {
        IReadOnlyList<KubeNode> nodes = await KubeNode.ListAsync(Api);
        List<bool> overdue = [];
        for (; overdue.Count < times; Time.Seconds += 15)
        {
            Worker worker = new(1, "n1", 10, nodes[0].BootId, []);
            overdue.Add(_watch.Overdue([(worker, nodes[0])], nodes, Contact.Answered()).Length > 0);
        }

        return overdue;
    }
}
